#include "kondctl/commands/arguments.hpp"

#include "kondctl/commands/command_tree.hpp"

#include <algorithm>
#include <array>
#include <string_view>

namespace konductor::kondctl {
namespace {

using core::KindDeclaration;
using Words = std::vector<std::string>;

constexpr const char* help_word = "help";
constexpr const char* version_flag = "--version";

// This list has only the options that can precede the verb.
bool takes_value(std::string_view option) {
  constexpr std::array<std::string_view, 10> with_value{
      "--workload-types",   "-n", "--namespace", "--context",  "--kubeconfig", "--plugin-dir",
      "--trust-plugin-dir", "-o", "--output",    "--log-level"};
  return std::ranges::contains(with_value, option);
}

Words with_help(Words words, std::span<const KindDeclaration> kinds) {
  const std::vector<std::size_t> positions = leading_positions(words, 2);
  const auto is_help = [&](std::size_t nth) { return positions.size() > nth && words[positions[nth]] == help_word; };
  const KindDeclaration* kind = positions.empty() ? nullptr : kind_named(kinds, words[positions[0]]);
  const bool is_help_of_kind = is_help(1) && kind != nullptr && command_of(words, kinds) == nullptr;
  if (!is_help(0) && !is_help_of_kind) return words;
  const std::size_t help_at = is_help(0) ? positions[0] : positions[1];
  words.erase(words.begin() + static_cast<std::ptrdiff_t>(help_at));
  words.insert(std::ranges::find(words, "--"), "--help");
  return words;
}

// Splits KIND/NAME and KIND.GROUP/NAME, which `status` and `-o name` print, into two arguments. This applies to the
// second word, if the first word is not a kind.
Words with_kind_and_name(Words words, std::span<const KindDeclaration> kinds) {
  const std::vector<std::size_t> positions = leading_positions(words, 2);
  if (positions.size() < 2 || kind_named(kinds, words[positions[0]]) != nullptr) return words;
  if (is_host_command(words[positions[0]], kinds)) return words;  // commands such as `why` parse TYPE/NAME themselves
  const std::string object = words[positions[1]];
  const std::size_t slash = object.find('/');
  if (slash == std::string::npos) return words;
  const std::string kind = object.substr(0, slash);
  // After `status` an unknown kind is split off too. After another word, only a known kind is.
  if (words[positions[0]] != "status" && kind_named(kinds, kind) == nullptr) return words;
  words[positions[1]] = kind;
  words.insert(words.begin() + static_cast<std::ptrdiff_t>(positions[1]) + 1, object.substr(slash + 1));
  return words;
}

Words with_kind_word(Words words, std::span<const KindDeclaration> kinds) {
  const std::vector<std::size_t> positions = leading_positions(words, 2);
  if (positions.empty()) return words;
  const bool kind_is_second =
      positions.size() == 2 && (words[positions[0]] == "status" || words[positions[0]] == "man");
  std::string& word = words[positions[kind_is_second ? 1 : 0]];
  const KindDeclaration* kind = !word.contains('.') ? nullptr : kind_named(kinds, word);
  if (kind != nullptr && !is_reserved_word(kind->display_name())) word = kind->display_name();
  return words;
}

}  // namespace

std::vector<std::size_t> leading_positions(std::span<const std::string> args, std::size_t count) {
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < args.size() && positions.size() < count && args[i] != "--"; ++i) {
    if (takes_value(args[i])) {
      ++i;
    } else if (!args[i].starts_with('-')) {
      positions.push_back(i);
    }
  }
  return positions;
}

Words leading_words(std::span<const std::string> args, std::size_t count) {
  Words words;
  for (const std::size_t position : leading_positions(args, count)) words.push_back(args[position]);
  return words;
}

std::vector<std::string> given_to(const std::string& option, std::span<const std::string> args) {
  std::vector<std::string> values;
  for (std::size_t i = 0; i < args.size() && args[i] != "--"; ++i) {
    if (args[i] == option && i + 1 < args.size()) values.push_back(args[++i]);
    if (args[i].starts_with(option + "=")) values.push_back(args[i].substr(option.size() + 1));
  }
  return values;
}

bool asks_for_version(std::span<const std::string> args) {
  const auto end = std::ranges::find(args, "--");
  return leading_positions(args, 1).empty() && std::ranges::contains(args.begin(), end, version_flag);
}

Words as_commands(std::span<const std::string> args, std::span<const KindDeclaration> kinds) {
  Words words(args.begin(), args.end());
  if (asks_for_version(args)) *std::ranges::find(words, version_flag) = "version";
  words = with_help(std::move(words), kinds);
  words = with_kind_and_name(std::move(words), kinds);
  return with_kind_word(std::move(words), kinds);
}

const core::CommandDeclaration* command_of(std::span<const std::string> args, std::span<const KindDeclaration> kinds) {
  const Words words = leading_words(args, 2);
  const KindDeclaration* kind = words.size() < 2 ? nullptr : kind_named(kinds, words[0]);
  if (kind == nullptr) return nullptr;
  const auto found = std::ranges::find(kind->commands, words[1], &core::CommandDeclaration::verb);
  return found == kind->commands.end() ? nullptr : &*found;
}

}  // namespace konductor::kondctl
