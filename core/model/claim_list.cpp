#include "core/model/claim_list.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <utility>

namespace konductor::core {
namespace {

/// Returns the text before and behind the first separator, without blanks at their ends.
std::pair<std::string, std::optional<std::string>> halves_of(std::string_view text, char separator) {
  const auto at = text.find(separator);
  if (at == std::string_view::npos) return {std::string(kube::trimmed(text)), std::nullopt};
  return {std::string(kube::trimmed(text.substr(0, at))), std::string(kube::trimmed(text.substr(at + 1)))};
}

ListedOption listed_option(const std::string& word, const KindDeclaration& kind) {
  auto [name, value] = halves_of(word, '=');
  const ListedOption::Spelling typed{kube::in_lower_case(name.erase(0, name.find_first_not_of('-'))), value};
  ListedOption option{word, typed, typed};
  const auto run = std::ranges::find(kind.commands, Action::run, &CommandDeclaration::action);
  if (run == kind.commands.end()) return option;
  const auto member_at = [](const std::string& path) { return kube::in_lower_case(path.substr(path.find('.') + 1)); };
  const bool is_flag = std::ranges::count(run->flags, typed.name, &FlagDeclaration::name) > 0;
  const bool is_field =
      std::ranges::any_of(kind.claim_fields, [&](const auto& one) { return member_at(one.path) == typed.name; });
  for (const FlagDeclaration& flag : run->flags) {
    // A switch for a string chooses the value that has its name.
    const auto field = std::ranges::find(kind.claim_fields, flag.path, &FieldDeclaration::path);
    const bool chooses = flag.type == ValueType::boolean && field != kind.claim_fields.end() && !field->choices.empty();
    if (!is_field && flag.name == typed.name && (!chooses || value.value_or("true") == "true"))
      option.field = {member_at(flag.path), chooses ? std::optional(flag.name) : value};
    if (!is_flag && member_at(flag.path) == typed.name &&
        (!chooses || kube::is_same_name(flag.name, value.value_or(""))))
      option.flag = {flag.name, chooses ? std::nullopt : value};
  }
  return option;
}

}  // namespace

std::vector<ListedClaim> parse_claim_list(std::span<const std::string> words, std::span<const KindDeclaration> kinds) {
  std::vector<ListedClaim> claims;
  for (const std::string& word : words) {
    const auto [head, units] = halves_of(word, '=');
    const auto [kind, path] = halves_of(head, '/');
    if (path || claims.empty()) {
      claims.push_back(
          {word, path ? kind_named(kinds, kube::in_lower_case(kind)) : nullptr, path.value_or(""), units, {}});
    } else if (claims.back().kind != nullptr) {
      claims.back().options.push_back(listed_option(word, *claims.back().kind));
    }
  }
  return claims;
}

const KindDeclaration* kind_named(std::span<const KindDeclaration> kinds, std::string_view word) {
  for (const KindDeclaration& kind : kinds) {
    if (word == kind.display_name() || word == kind.full_name()) return &kind;
  }
  const std::string_view name = word.substr(0, word.find('.'));
  for (const KindDeclaration& kind : kinds) {
    const bool is_in_group = name == word ? !kind.yields_name : word.substr(name.size() + 1) == kind.group;
    if (is_in_group && !name.empty() && (name == kind.names.plural || name == kind.names.short_name)) return &kind;
  }
  return nullptr;
}

}  // namespace konductor::core
