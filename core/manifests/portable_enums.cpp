#include "core/manifests/portable_enums.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {
namespace {

using nlohmann::json;

std::string as_literal_pattern(const std::string& text) {
  constexpr std::string_view special = R"(\.+*?()|[]{}^$)";
  std::string pattern;
  for (const char c : text) {
    if (special.contains(c)) pattern += '\\';
    pattern += c;
  }
  return pattern;
}

void replace_enum_by_pattern(json& schema) {
  std::vector<std::string> values;
  std::vector<std::string> patterns;
  std::size_t max_length = 0;
  for (const json& value : schema["enum"]) {
    if (!value.is_string()) continue;
    values.push_back(value.get<std::string>());
    patterns.push_back(as_literal_pattern(values.back()));
    max_length = std::max(max_length, values.back().size());
  }
  schema.erase("enum");
  schema["pattern"] = fmt::format("^({})$", fmt::join(patterns, "|"));
  schema.emplace("maxLength", max_length);  // the API server estimates the cost of CEL rules by it
  // The description lists the values, because `kubectl explain` does not show a pattern.
  std::string description(kube::text_at(schema, "description"));
  if (!description.empty()) description += ' ';
  schema["description"] = fmt::format("{}Values: {}.", description, fmt::join(values, ", "));
}

void replace_bare_enums(json& schema) {
  const auto loses_quotes = [](const json& value) { return value == "=" || value == "<<"; };
  const json* values = kube::find_field(schema, "enum");
  const bool is_string_enum = values != nullptr && kube::text_at(schema, "type") == "string";
  // A schema can have only one pattern, so a field that already has a pattern keeps its enum.
  if (is_string_enum && !schema.contains("pattern") && std::ranges::any_of(*values, loses_quotes))
    replace_enum_by_pattern(schema);
  for (const char* keyword : {"items", "additionalProperties"})
    if (schema.contains(keyword)) replace_bare_enums(schema[keyword]);
  if (schema.contains("properties"))
    for (json& property : schema["properties"]) replace_bare_enums(property);
}

}  // namespace

json with_portable_enums(json crd) {
  for (json& version : crd["spec"]["versions"]) replace_bare_enums(version["schema"]["openAPIV3Schema"]);
  return crd;
}

}  // namespace konductor::core
