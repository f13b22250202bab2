#pragma once

#include "kondctl/why/graph/wait_links.hpp"

/// Pods that wait behind a scheduling gate of Konductor, or hold a claim by one.
namespace konductor::kondctl {

/// Adds a gated Pod and its waits.
void add_gated_pod(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts);

/// Finds the Pods that hold by a scheduling gate, but do not start, or wait for what they hold.
/// Call this after all add_waits().
void judge_gate_holders(Graph& graph, const Snapshot& cluster);

/// Finds the Pods whose scheduling gates are open, although they lack a claim.
void judge_uncounted_pods(Graph& graph, const Snapshot& cluster);

/// Lets the first Pod in the queue stand for all Pods of its owner that wait in the same way. Call this last.
void mark_repeats(Graph& graph, const Snapshot& cluster);

}  // namespace konductor::kondctl
