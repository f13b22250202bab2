#pragma once

#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Fills Graph::expired_holders, and adds the nodes of these Pods. Call this after add_owners().
void add_expired_holders(Graph& graph, const Snapshot& cluster);

}  // namespace konductor::kondctl
