#pragma once

#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Adds the Pods that are in trouble or have outlived their workload. Then links each worker that waits or is in
/// trouble to its owner, and that one to its own.
void add_owners(Graph& graph, const Snapshot& cluster, Workers workers);

}  // namespace konductor::kondctl
