#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/snapshot.hpp"

namespace konductor::kondctl {

/// Quotes the refusal as the cause of each Job and gated Pod whose start the API server refuses. Call this when the
/// graph has their waits.
void judge_refused_starts(Graph& graph, const Snapshot& cluster);

/// Returns what to do about the message with which the API server refuses the Pods of a workload.
[[nodiscard]] Cure how_to_admit_pods(const ObjectRef& workload, std::string_view refusal);

}  // namespace konductor::kondctl
