#pragma once

#include "kondctl/why/graph/build.hpp"
#include "kondctl/why/graph/deadlock.hpp"
#include "kondctl/why/graph/snapshot.hpp"

#include <map>

/// The parts of build_graph(). Each step reads the snapshot, and relies on what the steps before it have added.
namespace konductor::kondctl {

// These return a node, and first add it if the graph lacks it.
NodeId add_primitive(Graph& graph, const Snapshot& cluster, const core::KindDeclaration& kind,
                     const kube::NamespacedName& name);
NodeId add_worker(Graph& graph, const Snapshot& cluster, const Incarnation& incarnation);
NodeId add_owner_of(Graph& graph, const Snapshot& cluster, const ClaimRecord& record);

/// Takes the node of an existing primitive. Replaces the phase in its state by the usage that the plugin reports.
[[nodiscard]] Node with_usage(const Snapshot& cluster, Node node, const Result<core::Facts>& facts);
[[nodiscard]] std::optional<Cause> cause_of_pause(const Snapshot& cluster, const Node& primitive);
/// Returns whether a primitive that opens for all, instead of granting, is open. `round`: 0 if the waiter names none.
[[nodiscard]] bool is_open_for(const Snapshot& cluster, const Node& primitive, std::int64_t round);
/// Returns whether the primitive is of a kind that closes, and work must take it for closed. That is also so if it does
/// not exist, if it is not ready, or if its phase is of a previous spec.
[[nodiscard]] bool counts_as_closed(const Snapshot& cluster, const Node& primitive);
/// For a kind that closes: reports a stored phase that should have changed by now, and sets the messages of its waits.
void explain_closing(Graph& graph, const Snapshot& cluster, NodeId id, const core::Facts& facts);
[[nodiscard]] kube::WallTime waiting_since(const jobs::Workload& job);

/// Returns the cause for a node whose object does not exist. It suggests a similar name from `others`.
[[nodiscard]] Cause explain_missing_object(const Snapshot& cluster, const Node& node, const Inventory::Listing& others);
/// Returns the cause for a user who may not list `resource` in `ns`. An empty `ns` means all namespaces.
[[nodiscard]] Cause explain_hidden_object(const Snapshot& cluster, const Node& node, const kube::Resource& resource,
                                          const std::string& ns);
/// Returns the fix for the message with which the API server refuses the Pods of a workload.
[[nodiscard]] Fix how_to_admit_pods(const ObjectRef& workload, std::string_view refusal);

// The steps follow, in the order in which they run.

/// Links each primitive to its holders and waiters, and adds what its plugin reports about their claims.
void add_claims(Graph& graph, const Snapshot& cluster);
void find_stopping_workloads(Graph& graph, const Snapshot& cluster);  // sets WorkerNode::is_stopping
/// Workloads with the same list of several requirements form a queue, in which only the first has a claim. This maps
/// each such queue to the WaitLink of that claim.
using FirstWaits = std::map<std::string, LinkId>;
void record_first_wait(const Graph& graph, const WorkloadFacts& facts, FirstWaits& firsts);
/// Adds the waits for which a workload has no claim.
void add_waits(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts);
/// Reports a workload that runs without its claim. A user may have deleted the claim, or resumed the workload by hand.
void find_missing_claims(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts);
/// Adds the waits for which a kondctl in a Pod has no claim.
void add_waits(Graph& graph, const Snapshot& cluster, const kube::NamespacedName& pod, const PodFacts& facts);
/// Adds a Pod that waits behind a scheduling gate of Konductor, and its waits.
void add_gated_pod(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts);
/// Sets the cause of each Job and gated Pod whose start the API server refuses.
void explain_refused_starts(Graph& graph, const Snapshot& cluster);
/// Reports Pods that hold a claim through a scheduling gate, but do not get ready, or wait for what they already hold.
void evaluate_gate_holders(Graph& graph, const Snapshot& cluster);
/// Reports Pods whose scheduling gates are gone although they have not had their turn, or have lost a claim.
void find_uncounted_pods(Graph& graph, const Snapshot& cluster);
/// Links the primitive `id` to the objects that it waits for.
void add_dependencies(Graph& graph, const Snapshot& cluster, NodeId id,
                      std::vector<core::DependencyStatus> dependencies);
/// Reports Pods that start no container for a long time, although their status names no error.
void find_slow_pods(Graph& graph, const Snapshot& cluster);
/// Adds failing and orphaned Pods. Then links each waiting worker and failing Pod to its controllers, up to the top.
void add_owners(Graph& graph, const Snapshot& cluster, Workers workers);
/// Adds the Pods whose claim has expired to Graph::uncounted_work, and adds their nodes.
void add_expired_holders(Graph& graph, const Snapshot& cluster);
/// Adds the Pods that have a label of Konductor but no claim to Graph::uncounted_work. It needs Workers::all.
void find_ignored_labels(Graph& graph, const Snapshot& cluster);
/// Sets WorkerNode::is_seen_working and WorkerNode::symptom, and the cause of a running worker that cannot end.
void evaluate_progress(Graph& graph, const Snapshot& cluster);
/// Reports workloads and gated Pods that are asked to leave. Konductor does not stop them.
void find_ignored_revocations(Graph& graph, const Snapshot& cluster);
/// Explains how the wait of gated Pods uses up the activeDeadlineSeconds of their Job.
void explain_active_deadlines(Graph& graph, const Snapshot& cluster);
/// Says when the primitives that a worker needs are all open, and reports the replicas that wait for a closed one.
void explain_closed_waits(Graph& graph, const Snapshot& cluster);
void find_work_that_must_finish(Graph& graph, const Snapshot& cluster);  // fills Graph::must_finish
/// Sets Link::correction, and adds to the cause of each missing primitive the command that creates it.
void advise_on_missing(Graph& graph);
/// Reports the primitives whose last holders have all failed, and the pauses that another cause hides.
void report_failing_holders(Graph& graph, const Snapshot& cluster);
void report_refused_work(Graph& graph, const Snapshot& cluster);  // adds to Graph::notices
/// Returns the rolling updates in which new Pods wait for what old Pods hold, while no old Pod ends before a new Pod is
/// ready. If in doubt, it assumes that a rollout continues.
[[nodiscard]] std::vector<Finding> find_stuck_rollouts(const Graph& graph, const Snapshot& cluster,
                                                       const WhatIf& what_if);
/// Groups the gated Pods of an owner that wait in the same way. The first in the queue stands for its group.
void mark_duplicates(Graph& graph, const Snapshot& cluster);
/// Sets WorkerNode::rules of Pods and their owners, and gives them a remark that explains the rules.
void add_rules(Graph& graph, const Snapshot& cluster);
void remark_on_labelled_replicas(Graph& graph, const Snapshot& cluster);  // sets PrimitiveNode::remark
void add_remarks(Graph& graph, const Snapshot& cluster);  // about the workers that wait, and about holders

}  // namespace konductor::kondctl
