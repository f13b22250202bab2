#pragma once

#include "kondctl/why/graph/snapshot.hpp"

/// Signs of work in the Pods of a worker. Call these after all workers are in the graph.
namespace konductor::kondctl {

/// Sets Node::is_seen_working and Node::doubt, and the cause of a worker that runs and can never end.
void judge_work(Graph& graph, const Snapshot& cluster);

/// Fills Graph::must_finish.
void note_work_that_must_finish(Graph& graph, const Snapshot& cluster);

}  // namespace konductor::kondctl
