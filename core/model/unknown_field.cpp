#include "core/model/unknown_field.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

// This file walks through a spec and two schemas at once. `known` is the schema of the loaded plugin, and decides
// whether a field is unknown. `served` is the schema of the cluster's CRD, and decides whether an unknown field has an
// effect. A pointer to a schema is null if that schema does not describe the value.
namespace konductor::core {
namespace {

using nlohmann::json;

const json* keyword_of(const json* schema, std::string_view keyword) {
  return schema == nullptr ? nullptr : kube::find_field(*schema, keyword);
}

const json* schema_of_field(const json* schema, const std::string& name) {
  const json* named = keyword_of(keyword_of(schema, "properties"), name);
  return named != nullptr ? named : keyword_of(schema, "additionalProperties");
}

/// Returns whether an object with this schema may have any field.
/// The schema itself is `true` if it comes from `additionalProperties: true`.
bool preserves_unknown(const json* schema) {
  const json* preserves = keyword_of(schema, "x-kubernetes-preserve-unknown-fields");
  return (preserves != nullptr && *preserves == true) || (schema != nullptr && *schema == true);
}

/// Returns whether an unknown field has an effect: it is not pruned, and not at its default. `served` is the cluster's
/// schema of the enclosing object.
bool is_in_use(const std::string& name, const json& value, const json* served, CrdRead read) {
  const json* schema = schema_of_field(served, name);
  // The CRD lacks the field. So the API server prunes it, unless the CRD is out of date or allows any field here.
  if (schema == nullptr) return read == CrdRead::before_object || preserves_unknown(served);
  const json* default_value = kube::find_field(*schema, "default");
  if (default_value == nullptr) return !value.is_null();
  return value != with_defaults(*default_value, schema);
}

/// Returns the path from `value` to its first unknown part, or "". The path is only built once something is found.
std::string unknown_below(const json& value, const json& known, const json* served, CrdRead read) {
  if (value.is_object()) {
    for (const auto& [name, child] : value.get_ref<const json::object_t&>()) {
      if (const json* schema = schema_of_field(&known, name)) {
        const auto rest = unknown_below(child, *schema, schema_of_field(served, name), read);
        if (!rest.empty()) return fmt::format(".{}{}", name, rest);
      } else if (!preserves_unknown(&known) && is_in_use(name, child, served, read)) {
        return "." + name;
      }
    }
  } else if (value.is_array()) {
    const json* schema = kube::find_field(known, "items");
    for (std::size_t i = 0; schema != nullptr && i < value.size(); ++i) {
      const auto rest = unknown_below(value[i], *schema, keyword_of(served, "items"), read);
      if (!rest.empty()) return fmt::format("[{}]{}", i, rest);
    }
  } else if (const json* choices = kube::find_field(known, "enum")) {
    const bool is_listed = std::ranges::contains(*choices, value);
    if (!value.is_null() && !is_listed) return ": " + value.dump();
  }
  return {};
}

}  // namespace

json with_defaults(json value, const json* schema) {
  if (value.is_array())
    for (json& element : value) element = with_defaults(element, keyword_of(schema, "items"));
  if (!value.is_object()) return value;
  if (const json* properties = keyword_of(schema, "properties"))
    for (const auto& [name, property] : properties->items())
      if (const json* default_value = kube::find_field(property, "default")) value.emplace(name, *default_value);
  for (const auto& [name, child] : value.items()) child = with_defaults(child, schema_of_field(schema, name));
  return value;
}

std::string first_unknown(const json& spec, const SpecSchemas& schemas, CrdRead read) {
  constexpr std::size_t max_length = 200;
  const auto rest = schemas.known ? unknown_below(spec, *schemas.known, schemas.served.get(), read) : std::string{};
  return rest.empty() ? rest : kube::one_line("spec" + rest, max_length);
}

std::string uses_unknown(const std::string& field, const KindDeclaration& kind, const PluginOrigin& crd) {
  // If the plugin versions are equal, a newer operator must have added the field to the CRD.
  const char* const outdated = crd.version == kind.plugin_version ? "the operator" : "the operator's plugin";
  const std::string crd_origin = crd.version.empty() ? "an unknown version" : crd.name + " " + crd.version;
  return fmt::format(
      "uses {}, which the operator with plugin {} {} does not know; the CRD is of {}. Upgrade {}, or do without it",
      field, kind.plugin_name, kind.plugin_version, crd_origin, outdated);
}

}  // namespace konductor::core
