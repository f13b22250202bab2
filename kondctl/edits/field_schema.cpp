#include "kondctl/edits/field_schema.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>

namespace konductor::kondctl {

const nlohmann::json* field_schema(const nlohmann::json& spec_schema, std::string_view path) {
  constexpr std::string_view spec = "spec.";
  constexpr std::string_view element = "[]";  // after the name of a list: any of its elements
  if (!path.starts_with(spec)) return nullptr;
  path.remove_prefix(spec.size());
  const nlohmann::json* at = &spec_schema;
  while (at != nullptr && !path.empty()) {
    const std::size_t end = path.find('.');
    std::string_view name = path.substr(0, end);
    path.remove_prefix(end == std::string_view::npos ? path.size() : end + 1);
    const bool is_list = name.ends_with(element);
    if (is_list) name.remove_suffix(element.size());
    const nlohmann::json* properties = kube::find_field(*at, "properties");
    at = properties == nullptr ? nullptr : kube::find_field(*properties, name);
    if (at != nullptr && is_list) at = kube::find_field(*at, "items");
  }
  return at;
}

}  // namespace konductor::kondctl
