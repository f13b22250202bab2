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

/// The primitive or the claim of a kind.
struct Resource {
  std::string kind;
  json schema;

  /// Returns a message without a subject unless `path` is a field of this type. An empty `type` fits any field.
  [[nodiscard]] std::string field_error(const std::string& path, const std::string& type) const {
    const json* field = schema_of(schema, path);
    if (field == nullptr) return fmt::format("names {}, but the schema of {} has no such field", path, kind);
    const std::string& found = kube::text_at(*field, "type");
    const bool both_numbers = (type == "integer" && found == "number") || (type == "number" && found == "integer");
    if (type.empty() || found.empty() || found == type || both_numbers) return {};
    return fmt::format("needs a field of the type {}, but {} of {} has the type {}", type, path, kind, found);
  }
};

std::string schema_type(ValueType type) {
  if (type == ValueType::integer) return "integer";
  return type == ValueType::boolean ? "boolean" : "string";
}

/// A boolean flag may also set a string field with an enum: --read sets it to "Read".
std::string flag_error(const core::FlagDeclaration& flag, const Resource& resource) {
  const json* field = schema_of(resource.schema, flag.path);
  const json* values = field == nullptr ? nullptr : kube::find_field(*field, "enum");
  if (flag.type != ValueType::boolean || values == nullptr || kube::text_at(*field, "type") != "string")
    return resource.field_error(flag.path, schema_type(flag.type));
  const auto is_its_name = [&flag](const json& value) {
    return kube::in_lower_case(kube::text_at(value, "")) == flag.name;
  };
  if (std::any_of(values->begin(), values->end(), is_its_name)) return {};
  return fmt::format("sets {} to its own name, but the schema wants one of {}", flag.path, values->dump());
}

std::string fixed_value_error(const core::FixedValue& fixed, const Resource& resource) {
  const json* field = schema_of(resource.schema, fixed.path);
  if (field == nullptr) return resource.field_error(fixed.path, {});
  const json value = json::parse(fixed.json, nullptr, false);
  const std::string why = value.is_null() ? std::string{} : schema_violation(value, *field, fixed.path);
  return why.empty() ? why : "does not fit: " + why;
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
  const auto note = [&faults](const std::string& what, const std::string& why) {
    if (!why.empty()) faults.push_back(what + " " + why);
  };
  if (is_reserved_word(kind.names.singular))
    note("the name " + kind.names.singular, "is a command of kondctl, so nobody can type the kind's commands");
  for (const core::CommandDeclaration& command : kind.commands) {
    const Action action = command.action;
    const bool edits_spec =
        action == Action::create || action == Action::set || action == Action::evaluate || action == Action::reset;
    const bool sets_nothing = action == Action::show || action == Action::list || action == Action::delete_;
    const Resource& resource = edits_spec || kind.mode == core::Mode::observed ? primitive : claim;
    const std::string no_effect = sets_nothing ? "has no effect: this action sets no field" : "";
    for (const core::FlagDeclaration& flag : command.flags)
      note(fmt::format("the flag --{} of `{}`", flag.name, command.verb),
           no_effect.empty() ? flag_error(flag, resource) : no_effect);
    for (const core::FixedValue& fixed : command.fixed)
      note(fmt::format("a fixed value of `{}`", command.verb),
           no_effect.empty() ? fixed_value_error(fixed, resource) : no_effect);
  }
  for (const core::ColumnDeclaration& column : kind.columns) {
    const Resource& resource = column.role == core::ResourceRole::claim ? claim : primitive;
    note("the column " + column.name, resource.field_error(column.json_path, type_for_column(column)));
  }
  for (const core::FieldDeclaration& field : kind.claim_fields)
    note("a claim field", claim.field_error(field.path, schema_type(field.type)));
  return faults;
}

}  // namespace konductor::kondctl::verify
