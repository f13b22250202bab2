#pragma once

#include "kondctl/why/graph/deadlock.hpp"
#include "kondctl/why/graph/snapshot.hpp"

#include <vector>

namespace konductor::kondctl {

/// Returns the rolling updates that end no old Pod before a new one is ready, while the old Pods hold what the new ones
/// wait for. In doubt it assumes that a rollout goes on. Call this after add_owners().
[[nodiscard]] std::vector<Finding> find_stuck_rollouts(const Graph& graph, const Snapshot& cluster,
                                                       const WhatIf& what_if);

}  // namespace konductor::kondctl
