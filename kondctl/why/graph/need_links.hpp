#pragma once

#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Links a primitive to the objects that it waits for.
void add_needs(Graph& graph, const Snapshot& cluster, NodeId id, std::vector<core::DependencyStatus> dependencies);

}  // namespace konductor::kondctl
