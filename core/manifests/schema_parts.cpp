#include "core/manifests/schema_parts.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::core::schema {

using nlohmann::json;

json text(const char* description, int max_length) {
  return {{"type", "string"}, {"maxLength", max_length}, {"description", description}};
}

json date_time(const char* description) {
  return {{"type", "string"}, {"format", "date-time"}, {"maxLength", 64}, {"description", description}};
}

json int64(const char* description) {
  return {{"type", "integer"}, {"format", "int64"}, {"description", description}};
}

json object(const char* description, json properties) {
  return {{"type", "object"}, {"description", description}, {"properties", std::move(properties)}};
}

json object(const char* description, json properties, json required) {
  auto schema = object(description, std::move(properties));
  schema["required"] = std::move(required);
  return schema;
}

json atomic_list(const char* description, int max_items, json items) {
  return {{"type", "array"},
          {"maxItems", max_items},
          {"x-kubernetes-list-type", "atomic"},
          {"description", description},
          {"items", std::move(items)}};
}

}  // namespace konductor::core::schema
