#include "kondctl/verify/declarations.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/verify/schema.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl::verify {
namespace {

using core::Action;
using core::ValueType;
using nlohmann::json;

struct Resource {
  std::string kind;
  json schema;

  /// Returns a problem unless `path` is a field of this type. An empty `type` fits any field. The caller puts the
  /// sentence's subject, such as "the flag --size", before the problem.
  [[nodiscard]] std::optional<std::string> find_field_problem(const std::string& path, const std::string& type) const {
    const json* field = schema_of(schema, path);
    if (field == nullptr) return fmt::format("names {}, but the schema of {} has no such field", path, kind);
    const std::string& found = kube::text_at(*field, "type");
    const bool both_numbers = (type == "integer" && found == "number") || (type == "number" && found == "integer");
    if (type.empty() || found.empty() || found == type || both_numbers) return std::nullopt;
    return fmt::format("needs a field of the type {}, but {} of {} has the type {}", type, path, kind, found);
  }
};

std::string schema_type(ValueType type) {
  if (type == ValueType::integer) return "integer";
  return type == ValueType::boolean ? "boolean" : "string";
}

/// A boolean flag may also set a string field with an enum: --read sets it to "Read".
std::optional<std::string> find_flag_problem(const core::FlagDeclaration& flag, const Resource& resource) {
  const json* field = schema_of(resource.schema, flag.path);
  const json* values = field == nullptr ? nullptr : kube::find_field(*field, "enum");
  const bool selects_enum_value =
      flag.type == ValueType::boolean && values != nullptr && kube::text_at(*field, "type") == "string";
  if (!selects_enum_value) return resource.find_field_problem(flag.path, schema_type(flag.type));
  const auto is_its_name = [&flag](const json& value) {
    return kube::in_lower_case(kube::text_at(value, "")) == flag.name;
  };
  if (std::ranges::any_of(*values, is_its_name)) return std::nullopt;
  return fmt::format("sets {} to its own name, but the schema wants one of {}", flag.path, values->dump());
}

std::optional<std::string> find_fixed_value_problem(const core::FixedValue& fixed, const Resource& resource) {
  const json* field = schema_of(resource.schema, fixed.path);
  if (field == nullptr) return resource.find_field_problem(fixed.path, {});
  const json value = json::parse(fixed.json, nullptr, /*allow_exceptions=*/false);
  if (value.is_null()) return std::nullopt;  // a field may be null, as in a merge patch
  if (const auto violation = find_schema_violation(value, *field, fixed.path)) return "does not fit: " + *violation;
  return std::nullopt;
}

// kubectl prints every value in a column of the type string.
std::string type_for_column(const core::ColumnDeclaration& column) {
  if (column.type == "string") return {};
  return column.type == "date" ? "string" : column.type;
}

}  // namespace

std::vector<std::string> check_declarations(const core::KindDeclaration& kind) {
  const Resource primitive{kind.names.kind, object_schema(kind, core::ResourceRole::primitive)};
  const Resource claim{kind.claim.kind, object_schema(kind, core::ResourceRole::claim)};
  std::vector<std::string> faults;
  const auto note = [&faults](const std::string& what, const std::optional<std::string>& problem) {
    if (problem) faults.push_back(what + " " + *problem);
  };
  if (is_reserved_word(kind.names.singular))
    note("the name " + kind.names.singular, "is a command of kondctl, so nobody can type the kind's commands");
  for (const core::CommandDeclaration& command : kind.commands) {
    const Action action = command.action;
    const bool edits_spec = core::sets_primitive_spec(action);
    const bool sets_nothing = action == Action::show || action == Action::list || action == Action::delete_;
    const Resource& resource = edits_spec || kind.mode == core::Mode::observed ? primitive : claim;
    constexpr const char* no_effect = "has no effect: this action sets no field";
    for (const core::FlagDeclaration& flag : command.flags)
      note(fmt::format("the flag --{} of `{}`", flag.name, command.verb),
           sets_nothing ? no_effect : find_flag_problem(flag, resource));
    for (const core::FixedValue& fixed : command.fixed)
      note(fmt::format("a fixed value of `{}`", command.verb),
           sets_nothing ? no_effect : find_fixed_value_problem(fixed, resource));
  }
  for (const core::ColumnDeclaration& column : kind.columns) {
    const Resource& resource = column.role == core::ResourceRole::claim ? claim : primitive;
    note("the column " + column.name, resource.find_field_problem(column.json_path, type_for_column(column)));
  }
  for (const core::FieldDeclaration& field : kind.claim_fields)
    note("a claim field", claim.find_field_problem(field.path, schema_type(field.type)));
  return faults;
}

}  // namespace konductor::kondctl::verify
