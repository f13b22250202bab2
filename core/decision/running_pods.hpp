#pragma once

#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::core {

/// The field selector of Pods that have not ended.
inline constexpr const char* running_pods = "status.phase!=Succeeded,status.phase!=Failed";

/// Lists one Pod that has not ended, if there is any in this namespace. An empty `label_selector` selects all Pods.
[[nodiscard]] kube::Request list_running_pod(const std::string& ns, const std::string& label_selector);
/// Returns whether the answer to list_running_pod() shows a Pod, or others may follow. A list without items counts as
/// one that shows a Pod, because a place must not be given away by mistake.
[[nodiscard]] bool shows_running_pod(const nlohmann::json& list);

}  // namespace konductor::core
