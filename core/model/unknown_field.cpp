#include "core/model/unknown_field.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::core {
namespace {

using nlohmann::json;

const json* keyword_of(const json* schema, std::string_view keyword) {
  return schema == nullptr ? nullptr : kube::find_field(*schema, keyword);
}

/// Returns null if the schema does not describe this member of an object.
const json* schema_of_member(const json* schema, const std::string& name) {
  const json* named = keyword_of(keyword_of(schema, "properties"), name);
  return named != nullptr ? named : keyword_of(schema, "additionalProperties");
}

bool takes_any_member(const json* schema) {
  const json* preserves = keyword_of(schema, "x-kubernetes-preserve-unknown-fields");
  return (preserves != nullptr && *preserves == true) || (schema != nullptr && *schema == true);
}

/// The API server sets defaults inside of a default, too.
json with_defaults(json value, const json* schema) {
  if (value.is_array())
    for (json& element : value) element = with_defaults(element, keyword_of(schema, "items"));
  if (!value.is_object()) return value;
  if (const json* properties = keyword_of(schema, "properties")) {
    for (const auto& [name, property] : properties->items())
      if (const json* usual = kube::find_field(property, "default")) value.emplace(name, *usual);
  }
  for (const auto& [name, member] : value.items()) member = with_defaults(member, schema_of_member(schema, name));
  return value;
}

/// `served` is the schema of the object that has this member.
bool is_in_use(const std::string& name, const json& value, const json* served, CrdRead read) {
  const json* schema = schema_of_member(served, name);
  if (schema == nullptr) return read == CrdRead::before_object || takes_any_member(served);
  const json* usual = kube::find_field(*schema, "default");
  return usual == nullptr ? !value.is_null() : value != with_defaults(*usual, schema);
}

/// Returns the rest of the path below `value`. So a walk that finds nothing builds no text.
std::string unknown_below(const json& value, const json& known, const json* served, CrdRead read) {
  if (value.is_object()) {
    for (const auto& [name, member] : value.get_ref<const json::object_t&>()) {
      if (const json* schema = schema_of_member(&known, name)) {
        const auto rest = unknown_below(member, *schema, schema_of_member(served, name), read);
        if (!rest.empty()) return fmt::format(".{}{}", name, rest);
      } else if (!takes_any_member(&known) && is_in_use(name, member, served, read)) {
        return "." + name;
      }
    }
  } else if (value.is_array()) {
    const json* schema = kube::find_field(known, "items");
    for (std::size_t i = 0; schema != nullptr && i < value.size(); ++i) {
      const auto rest = unknown_below(value[i], *schema, keyword_of(served, "items"), read);
      if (!rest.empty()) return fmt::format("[{}]{}", i, rest);
    }
  } else if (const json* choices = kube::find_field(known, "enum"); choices != nullptr && !value.is_null()) {
    if (std::count(choices->begin(), choices->end(), value) == 0) return ": " + value.dump();
  }
  return {};
}

}  // namespace

std::string first_unknown(const json& spec, const SpecSchemas& schemas, CrdRead read) {
  constexpr std::size_t longest = 200;
  const auto rest = schemas.known ? unknown_below(spec, *schemas.known, schemas.served.get(), read) : std::string{};
  return rest.empty() ? rest : kube::one_line("spec" + rest, longest);
}

std::string uses_unknown(const std::string& field, const KindDeclaration& kind, const PluginOrigin& crd) {
  // With one version of the plugin, only the host can have added the field.
  const bool is_of_host = crd.version == kind.plugin_version;
  return fmt::format(
      "uses {}, which the operator with plugin {} {} does not know; the CRD is of {}. Upgrade {}, or do without it",
      field, kind.plugin_name, kind.plugin_version,
      crd.version.empty() ? "an unknown version" : crd.name + " " + crd.version,
      is_of_host ? "the operator" : "the operator's plugin");
}

}  // namespace konductor::core
