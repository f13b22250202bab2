#pragma once

#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::core {

inline constexpr const char* running_pods = "status.phase!=Succeeded,status.phase!=Failed";

/// Lists one Pod that has not ended, if there is any in this namespace. An empty `label_selector` selects all Pods.
[[nodiscard]] kube::Request list_running_pod(const std::string& ns, const std::string& label_selector);
/// Returns whether the response to list_running_pod() has a Pod, or has more pages. A response without `items` also
/// counts as a running Pod, so that units are never freed by mistake.
[[nodiscard]] bool shows_running_pod(const nlohmann::json& list);

}  // namespace konductor::core
