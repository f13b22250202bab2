#include "core/model/claim_list.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <utility>

namespace konductor::core {
namespace {

/// Splits at the first separator, and trims both parts. Without a separator there is no second part.
std::pair<std::string, std::optional<std::string>> split_once(std::string_view text, char separator) {
  const auto at = text.find(separator);
  if (at == std::string_view::npos) return {std::string(kube::trimmed(text)), std::nullopt};
  return {std::string(kube::trimmed(text.substr(0, at))), std::string(kube::trimmed(text.substr(at + 1)))};
}

/// Translates between an option's two spellings, using the flags of the kind's command `run`.
ListedOption listed_option(const std::string& item, const KindDeclaration& kind) {
  auto [name, value] = split_once(item, '=');
  name.erase(0, name.find_first_not_of('-'));  // users may write the dashes of a flag
  const ListedOption::Spelling written{kube::in_lower_case(name), value};
  ListedOption option{.text = item, .flag = written, .field = written};
  const auto run = std::ranges::find(kind.commands, Action::run, &CommandDeclaration::action);
  if (run == kind.commands.end()) return option;
  const auto field_name = [](const std::string& path) { return kube::in_lower_case(path.substr(path.find('.') + 1)); };
  // If the written name is a field's name, `option.field` stays as written. If it is a flag's name, `option.flag` does.
  // The loop finds the other spelling.
  const bool is_flag = std::ranges::contains(run->flags, written.name, &FlagDeclaration::name);
  const bool is_field =
      std::ranges::any_of(kind.claim_fields, [&](const auto& known) { return field_name(known.path) == written.name; });
  for (const FlagDeclaration& flag : run->flags) {
    // A boolean flag on an enum field selects the value of the same name: --left means side=Left.
    const auto field = std::ranges::find(kind.claim_fields, flag.path, &FieldDeclaration::path);
    const bool selects_enum_value =
        flag.type == ValueType::boolean && field != kind.claim_fields.end() && !field->choices.empty();
    const bool is_written_as_flag =
        flag.name == written.name && (!selects_enum_value || value.value_or("true") == "true");
    if (!is_field && is_written_as_flag)
      option.field = {field_name(flag.path), selects_enum_value ? std::optional(flag.name) : value};
    const bool is_written_as_field = field_name(flag.path) == written.name &&
                                     (!selects_enum_value || kube::is_same_name(flag.name, value.value_or("")));
    if (!is_flag && is_written_as_field) option.flag = {flag.name, selects_enum_value ? std::nullopt : value};
  }
  return option;
}

}  // namespace

std::vector<ListedClaim> parse_claim_list(std::span<const std::string> items, std::span<const KindDeclaration> kinds) {
  std::vector<ListedClaim> claims;
  for (const std::string& item : items) {
    const auto [head, units] = split_once(item, '=');
    const auto [kind, path] = split_once(head, '/');
    // An item without a slash is an option of the claim before it. If it is the first item, it becomes a claim without
    // a kind. The options of a claim without a kind are dropped.
    if (path || claims.empty()) {
      const KindDeclaration* const declaration = path ? kind_named(kinds, kube::in_lower_case(kind)) : nullptr;
      claims.push_back({item, declaration, path.value_or(""), units, /*options=*/{}});
    } else if (claims.back().kind != nullptr) {
      claims.back().options.push_back(listed_option(item, *claims.back().kind));
    }
  }
  return claims;
}

const KindDeclaration* kind_named(std::span<const KindDeclaration> kinds, std::string_view name) {
  for (const KindDeclaration& kind : kinds)
    if (name == kind.display_name() || name == kind.full_name()) return &kind;
  const std::string_view bare = name.substr(0, name.find('.'));
  for (const KindDeclaration& kind : kinds) {
    const bool is_in_group = bare == name ? !kind.yields_name : name.substr(bare.size() + 1) == kind.group;
    if (is_in_group && !bare.empty() && (bare == kind.names.plural || bare == kind.names.short_name)) return &kind;
  }
  return nullptr;
}

}  // namespace konductor::core
