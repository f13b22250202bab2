#pragma once

#include "gate/type_table.hpp"

#include <vector>

namespace konductor::gate {

/// The rows of Argo's Rollout and Argo CD's Application. They follow `kubectl argo rollouts status` and
/// `argocd app wait`, and the rules by which Argo CD's controller finds that a status is old.
[[nodiscard]] std::vector<TypeRow> argo_rows();

}  // namespace konductor::gate
