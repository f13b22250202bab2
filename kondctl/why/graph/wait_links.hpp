#pragma once

#include "kondctl/why/graph/snapshot.hpp"

#include <map>
#include <string>

/// The waits of workloads and Pods that have no claim. Call these after add_claims().
namespace konductor::kondctl {

/// Of workloads with the same several needs only the first asks. This has the link of its waiting claim, by those
/// needs.
using FirstWaits = std::map<std::string, LinkId>;
void note_first_wait(const Graph& graph, const WorkloadFacts& facts, FirstWaits& firsts);

void add_waits(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts);
void add_waits(Graph& graph, const Snapshot& cluster, const kube::NamespacedName& pod, const PodFacts& facts);

/// Somebody may have deleted the claim of a workload that runs, or have started it by hand.
void check_claims(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts);

}  // namespace konductor::kondctl
