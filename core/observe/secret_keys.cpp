#include "core/observe/secret_keys.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace konductor::core {

nlohmann::json without_secret_values(const nlohmann::json& secret) {
  constexpr const char* hidden = "hidden";
  nlohmann::json shown = nlohmann::json::object();
  for (const char* name : {"apiVersion", "kind", "metadata", "type", "immutable"})
    if (const auto* value = kube::find_field(secret, name)) shown[name] = *value;
  // These tools keep a copy of the whole Secret in an annotation.
  if (const auto* annotations = kube::find_path(secret, "metadata.annotations"))
    for (const char* copy : {"kubectl.kubernetes.io/last-applied-configuration", "kapp.k14s.io/original"})
      if (annotations->contains(copy)) shown["metadata"]["annotations"][copy] = hidden;
  const auto* data = kube::find_field(secret, "data");
  if (data == nullptr || !data->is_object()) return shown;
  for (auto key = data->begin(); key != data->end(); ++key)
    if (key->is_string() && !key->get_ref<const std::string&>().empty()) shown["data"][key.key()] = hidden;
  return shown;
}

}  // namespace konductor::core
