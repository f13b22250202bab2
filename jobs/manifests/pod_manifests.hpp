#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>

namespace konductor::jobs {

/// Returns the output of `konductor manifests --pods` as YAML documents. The policy comes before the right that it
/// confines. The account comes first, so that `kubectl delete -f` revokes its tokens before it deletes the policy.
std::string pod_manifests(std::span<const core::KindDeclaration> kinds);

/// Returns a part of the ClusterRole konductor-pods: what the program needs for these kinds. It has no right on Pods.
nlohmann::json pods_role(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
