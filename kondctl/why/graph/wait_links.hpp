#pragma once

#include "kondctl/why/graph/snapshot.hpp"

/// The waits of workloads and Pods that have no claim. Call these after add_claims().
namespace konductor::kondctl {

void add_waits(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts);
void add_waits(Graph& graph, const Snapshot& cluster, const kube::NamespacedName& pod, const PodFacts& facts);

/// Somebody may have deleted the claim of a workload that runs, or have started it by hand.
void check_claims(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts);

}  // namespace konductor::kondctl
