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

bool takes_value(std::string_view option) {
  constexpr std::array<std::string_view, 10> with_value{
      "--workload-types",   "-n", "--namespace", "--context",  "--kubeconfig", "--plugin-dir",
      "--trust-plugin-dir", "-o", "--output",    "--log-level"};
  return std::find(with_value.begin(), with_value.end(), option) != with_value.end();
}

// Replaces the command `help` with --help.
Words with_help(Words words, std::span<const KindDeclaration> kinds) {
  const std::vector<std::size_t> places = leading_places(words, 2);
  const auto is_help = [&](std::size_t nth) { return places.size() > nth && words[places[nth]] == help_word; };
  const KindDeclaration* kind = places.empty() ? nullptr : kind_named(kinds, words[places[0]]);
  const bool of_kind = is_help(1) && kind != nullptr && command_of(words, kinds) == nullptr;
  if (!is_help(0) && !of_kind) return words;
  words.erase(words.begin() + static_cast<std::ptrdiff_t>(places[is_help(0) ? 0 : 1]));
  words.insert(std::ranges::find(words, "--"), "--help");
  return words;
}

// Splits KIND/NAME and KIND.GROUP/NAME, which `status` and `-o name` print.
Words with_kind_and_name(Words words, std::span<const KindDeclaration> kinds) {
  const std::vector<std::size_t> places = leading_places(words, 2);
  if (places.size() < 2 || kind_named(kinds, words[places[0]]) != nullptr || is_view_word(words[places[0]], kinds))
    return words;
  const std::string object = words[places[1]];
  const std::size_t slash = object.find('/');
  if (slash == std::string::npos) return words;
  const std::string kind = object.substr(0, slash);
  if (words[places[0]] != "status" && kind_named(kinds, kind) == nullptr) return words;
  words[places[1]] = kind;
  words.insert(words.begin() + static_cast<std::ptrdiff_t>(places[1]) + 1, object.substr(slash + 1));
  return words;
}

// Replaces KIND.GROUP with the word that the commands of this kind have.
Words with_kind_word(Words words, std::span<const KindDeclaration> kinds) {
  const std::vector<std::size_t> places = leading_places(words, 2);
  if (places.empty()) return words;
  const bool is_second = places.size() == 2 && (words[places[0]] == "status" || words[places[0]] == "man");
  std::string& word = words[places[is_second ? 1 : 0]];
  const KindDeclaration* kind = word.find('.') == std::string::npos ? nullptr : kind_named(kinds, word);
  if (kind != nullptr && !is_reserved_word(kind->display_name())) word = kind->display_name();
  return words;
}

}  // namespace

std::vector<std::size_t> leading_places(std::span<const std::string> args, std::size_t count) {
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < args.size() && places.size() < count && args[i] != "--"; ++i) {
    if (takes_value(args[i])) {
      ++i;
    } else if (!args[i].starts_with('-')) {
      places.push_back(i);
    }
  }
  return places;
}

Words leading_words(std::span<const std::string> args, std::size_t count) {
  Words words;
  for (const std::size_t place : leading_places(args, count)) words.push_back(args[place]);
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
  return leading_places(args, 1).empty() && std::find(args.begin(), end, version_flag) != end;
}

Words as_commands(std::span<const std::string> args, std::span<const KindDeclaration> kinds) {
  Words words(args.begin(), args.end());
  if (asks_for_version(args)) *std::ranges::find(words, version_flag) = "version";
  return with_kind_word(with_kind_and_name(with_help(std::move(words), kinds), kinds), kinds);
}

const core::CommandDeclaration* command_of(std::span<const std::string> args, std::span<const KindDeclaration> kinds) {
  const Words words = leading_words(args, 2);
  const KindDeclaration* kind = words.size() < 2 ? nullptr : kind_named(kinds, words[0]);
  if (kind == nullptr) return nullptr;
  const auto found = std::ranges::find(kind->commands, words[1], &core::CommandDeclaration::verb);
  return found == kind->commands.end() ? nullptr : &*found;
}

}  // namespace konductor::kondctl
