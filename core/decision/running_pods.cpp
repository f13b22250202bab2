#include "core/decision/running_pods.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

namespace konductor::core {

kube::Request list_running_pod(const std::string& ns, const std::string& label_selector) {
  kube::ListOptions options;
  options.label_selector = label_selector;
  options.field_selector = running_pods;
  options.limit = 1;
  options.metadata_only = true;
  return kube::list({"", "v1", "pods"}, ns, options);
}

bool shows_running_pod(const nlohmann::json& list) {
  const auto* items = kube::find_path(list, "items");
  return items == nullptr || !items->empty() || !kube::text_at(list, "metadata.continue").empty();
}

}  // namespace konductor::core
