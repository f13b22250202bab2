#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Quotes the refusal as the cause of each Job and gated Pod whose start the API server refuses. Call this when the
/// graph has their waits.
void judge_refused_starts(Graph& graph, const Snapshot& cluster);

}  // namespace konductor::kondctl
