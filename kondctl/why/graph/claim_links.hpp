#pragma once

#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Adds the holders and the queue of each primitive, and what its kind states about them.
void add_claims(Graph& graph, const Snapshot& cluster);

}  // namespace konductor::kondctl
