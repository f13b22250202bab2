#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>

namespace konductor::jobs {

/// Returns the output of `konductor manifests --pods` as YAML documents. The policy precedes the permission that it
/// confines. The ServiceAccount is first, so that `kubectl delete -f` revokes its tokens before it deletes the policy.
std::string pod_manifests(std::span<const core::KindDeclaration> kinds);

/// Returns the part of the ClusterRole konductor-pods for these kinds. It has no permission on Pods.
nlohmann::json pods_role(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
