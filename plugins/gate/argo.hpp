#pragma once

#include "gate/type_table.hpp"

#include <vector>

namespace konductor::gate {

/// Returns the readiness rules of Argo's Rollout and Argo CD's Application. They follow `kubectl argo rollouts status`,
/// `argocd app wait`, and the way in which Argo CD's controller detects a stale status.
[[nodiscard]] std::vector<TypeRow> argo_rows();

}  // namespace konductor::gate
