#include "kondctl/commands/unknown_command.hpp"

#include "kondctl/commands/arguments.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/hints.hpp"
#include "kondctl/commands/object_name.hpp"
#include "kondctl/commands/suggestion.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

// In this file, `words` are the first three arguments that are not flags.

namespace konductor::kondctl {
namespace {

using core::Action;
using core::KindDeclaration;

// Verbs that users may try for an action, because other tools or other kinds have them.
constexpr std::array<std::pair<std::string_view, Action>, 21> verb_synonyms{
    {{"get", Action::show},      {"describe", Action::show},   {"show", Action::show},       {"status", Action::show},
     {"ls", Action::list},       {"list", Action::list},       {"acquire", Action::acquire}, {"lock", Action::acquire},
     {"take", Action::acquire},  {"release", Action::release}, {"unlock", Action::release},  {"free", Action::release},
     {"exec", Action::run},      {"join", Action::join},       {"add", Action::create},      {"new", Action::create},
     {"edit", Action::set},      {"patch", Action::set},       {"update", Action::set},      {"rm", Action::delete_},
     {"remove", Action::delete_}}};

std::optional<Action> synonym_action(const std::string& word) {
  const auto* const found = std::ranges::find(verb_synonyms, word, &std::pair<std::string_view, Action>::first);
  return found == verb_synonyms.end() ? std::nullopt : std::optional(found->second);
}

// Returns the kind's verb that the user probably means by `word`, or an empty string.
std::string verb_for(const KindDeclaration& kind, const std::string& word, bool has_object_name) {
  const std::vector<std::string> verbs = verbs_of(kind);
  if (std::ranges::contains(verbs, word)) return word;
  auto action = synonym_action(word);
  if (action == Action::show && !has_object_name) action = Action::list;
  for (const core::CommandDeclaration& command : kind.commands)
    if (command.action == action && is_usable(kind, command.action)) return command.verb;
  return {};
}

// Returns the correct command lines if the user typed the verb before the kind, or else an empty string.
std::string with_kind_first(const std::vector<std::string>& words, std::span<const KindDeclaration> kinds) {
  const auto action = synonym_action(words[0]);
  if (words.size() == 1 && (action == Action::show || action == Action::list))
    return fmt::format("there is no command {}; `kondctl status` lists the objects of all kinds",
                       kube::quoted(words[0]));
  const KindDeclaration* named = words.size() < 2 ? nullptr : kind_named(kinds, words[1]);
  const std::size_t name_at = named == nullptr ? 1 : 2;
  const bool has_name = words.size() > name_at;
  std::string name;  // with a leading space
  if (has_name) name = parse_object_name(words[name_at]) ? " " + words[name_at] : " NAME";
  std::vector<std::string> lines;
  for (const KindDeclaration& kind : kinds) {
    if (named != nullptr && named != &kind) continue;
    const std::string verb = verb_for(kind, words[0], has_name);
    if (verb.empty()) continue;
    lines.push_back(fmt::format("`kondctl {} {}{}`", kind.display_name(), verb, name));
  }
  if (lines.empty()) return {};
  return fmt::format("the kind comes before the command: {}", fmt::join(lines, " or "));
}

// Returns the word that the user probably meant as the kind, in a line that begins with neither a kind nor a built-in
// command. That is the second word if the user has written the verb first. A word that is only a synonym of a kind can
// be a verb too, so it counts as the kind only if a name follows it.
const std::string& intended_kind(const std::vector<std::string>& words, std::span<const KindDeclaration> kinds) {
  if (words.size() < 2) return words[0];
  const bool second_is_kind = kind_named(kinds, words[1]) != nullptr;
  const bool second_is_synonym = words.size() > 2 && find_synonym_error(words[1], kinds).has_value();
  if (!second_is_kind && !second_is_synonym) return words[0];
  const bool first_is_verb = !with_kind_first(words, kinds).empty();
  return first_is_verb ? words[1] : words[0];
}

// `built_in` means that the first word is a command such as `status`, so the kind is the second word.
std::string unknown_kind(const std::vector<std::string>& words, bool built_in, std::span<const KindDeclaration> kinds) {
  const std::string& word = words[built_in ? 1 : 0];
  if (kinds.empty())
    return fmt::format("there is no kind {}: no plugin is loaded, `kondctl plugin list` says why", kube::quoted(word));
  const std::string& intended = built_in ? word : intended_kind(words, kinds);
  if (auto error = find_synonym_error(intended, kinds); error && kind_named(kinds, intended) == nullptr)
    return std::move(*error);
  if (!built_in) {
    if (std::string correction = with_kind_first(words, kinds); !correction.empty()) return correction;
  }
  std::vector<std::string> singulars;
  for (const KindDeclaration& kind : kinds) singulars.push_back(kind.display_name());
  const std::string hint = did_you_mean(word, built_in ? singulars : first_words(kinds));
  return fmt::format("there is no kind {}; the kinds are: {}{}", kube::quoted(word), fmt::join(singulars, ", "), hint);
}

}  // namespace

std::optional<std::string> find_unknown_command_error(std::span<const std::string> args,
                                                      std::span<const KindDeclaration> kinds) {
  const std::vector<std::string> words = leading_words(args, 3);
  if (words.empty() || is_host_command(words.front(), kinds)) return std::nullopt;
  const std::string& first = words.front();
  const bool built_in = is_reserved_word(first);
  const KindDeclaration* kind = kind_named(kinds, built_in && words.size() > 1 ? words[1] : first);
  const bool wants_kind = !built_in || (first == "status" && words.size() > 1);
  if (wants_kind && kind == nullptr) return unknown_kind(words, built_in, kinds);
  if (first == "plugin" && words.size() > 1 && words[1] != "list" && words[1] != "verify")
    return fmt::format("plugin has no command {}; it has: list, verify", kube::quoted(words[1]));
  if (built_in || words.size() < 2) return std::nullopt;
  const std::vector<std::string> verbs = verbs_of(*kind);
  if (std::ranges::contains(verbs, words[1])) return std::nullopt;
  if (verbs.empty())
    return fmt::format("{} has no commands of its own; `kondctl status {}` lists the objects", kind->display_name(),
                       kind->display_name());
  const std::string intended = verb_for(*kind, words[1], /*has_object_name=*/words.size() > 2);
  // A known verb for an action that this kind lacks is not a typo, so the error suggests no verb of similar spelling.
  const bool lacks_action = synonym_action(words[1]) && intended.empty();
  std::string error = fmt::format("{} has no command {}; it has: {}", kind->display_name(), kube::quoted(words[1]),
                                  fmt::join(verbs, ", "));
  if (lacks_action) return error;
  return error + did_you_mean(intended.empty() ? words[1] : intended, verbs);
}

}  // namespace konductor::kondctl
