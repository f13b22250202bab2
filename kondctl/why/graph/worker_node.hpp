#pragma once

#include "kondctl/why/graph/snapshot.hpp"

/// The node of a workload, a Pod or a process.
namespace konductor::kondctl {

// These return the worker's node, which is added if the graph lacks it.
NodeId add_worker(Graph& graph, const Snapshot& cluster, const Incarnation& who);
NodeId add_owner_of(Graph& graph, const Snapshot& cluster, const ClaimRecord& known);

[[nodiscard]] kube::WallTime waiting_since(const jobs::Workload& job);

}  // namespace konductor::kondctl
