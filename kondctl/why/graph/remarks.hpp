#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Sets Node::remarks of the workers that wait. The graph must have all its links.
void add_remarks(Graph& graph, const Snapshot& cluster);

}  // namespace konductor::kondctl
