#include "kondctl/why/graph/build.hpp"

#include "core/manifests/rbac.hpp"
#include "kondctl/tables/claim_order.hpp"
#include "kondctl/why/graph/build_steps.hpp"

#include <algorithm>

namespace konductor::kondctl {
namespace {

/// Implements WhatIf.
std::vector<LinkId> resolved_among(const Graph& graph, const Snapshot& cluster, NodeId primitive,
                                   const std::vector<LinkId>& links) {
  const auto* facts = cluster.primitive_at(graph.nodes[primitive]);
  if (facts == nullptr) return links;
  std::vector<const core::Claim*> claims;
  std::unordered_map<const core::Claim*, LinkId> link_of;
  for (const LinkId id : links) {
    const auto* record = cluster.claim_at(graph, id);
    if (record == nullptr) return links;
    claims.push_back(&record->view.claim);
    link_of.emplace(claims.back(), id);
  }
  core::Primitive without_others = facts->primitive;
  // The plugin would count the pending grants of the ledger as holders.
  if (without_others.ledger) without_others.ledger->pending.clear();
  const auto verdicts = dry_run(claims, *graph.nodes[primitive].kind(), without_others, cluster.now);
  if (!verdicts) return links;
  std::vector<LinkId> resolved;
  for (const auto& [claim, verdict] : *verdicts)
    if (verdict != core::VerdictKind::wait) resolved.push_back(link_of.at(claim));
  return resolved;
}

/// Takes the larger of two counts, because each can be incomplete. Only a primitive's status counts the claims that the
/// user may not list, and only the queue in the graph has the workers that wait without a claim.
void count_waiters(Graph& graph) {
  for (Node& node : graph.nodes)
    if (auto* primitive = std::get_if<PrimitiveNode>(&node.role))
      primitive->waiting = std::max(primitive->waiting, primitive->queue.size());
}

void add_deadlocks(Graph& graph, const Snapshot& cluster) {
  const WhatIf what_if = [&](NodeId id, const auto& links) { return resolved_among(graph, cluster, id, links); };
  graph.deadlocks = find_deadlocks(graph, what_if);
  for (const auto& deadlock : graph.deadlocks)
    for (const NodeId id : deadlock) graph.nodes[id].is_deadlocked = true;
  graph.stuck_rollouts = find_stuck_rollouts(graph, cluster, what_if);
  for (const Finding& rollout : graph.stuck_rollouts)
    for (const NodeId id : rollout.nodes) graph.nodes[id].is_deadlocked = true;
}

void add_leaders_and_gaps(Graph& graph, const Inventory& inventory) {
  graph.home = inventory.home();
  graph.operator_leader = inventory.leadership(core::lock_name);
  graph.jobs_leader = inventory.leadership(core::jobs_lock_name);
  graph.pods_leader = inventory.leadership(core::pods_lock_name);
  graph.hidden = inventory.gaps();
  for (std::string& sentence : inventory.catalogue().missing.sentences()) graph.hidden.push_back(std::move(sentence));
  for (const auto& [source, listing] : inventory.listings())
    if (source.content == Source::Content::election) graph.operator_ns = source.ns;
}

}  // namespace

Graph build_graph(const Inventory& inventory, Workers workers, kube::WallTime now) {
  const Snapshot cluster{inventory, now};
  Graph graph;  // Stage 1: the leaders and gaps, and then the primitives and their claims.
  add_leaders_and_gaps(graph, inventory);
  inventory.each<PrimitiveFacts>(Source::Content::primitives, [&](const Source& source, const auto& name, const auto&) {
    add_primitive(graph, cluster, *source.kind, name);
  });
  const NodeId primitive_count = graph.nodes.size();  // so far the graph has only the primitives that exist
  add_claims(graph, cluster);
  // Stage 2: the waits without a claim.
  find_stopping_workloads(graph, cluster);
  FirstWaits firsts;
  inventory.each<WorkloadFacts>(Source::Content::workloads, [&](const Source&, const auto&, const auto& facts) {
    record_first_wait(graph, facts, firsts);
  });
  cluster.each_pod([&](const auto&, const PodFacts& facts) {
    if (facts.gated) record_first_wait(graph, *facts.gated, firsts);
  });
  inventory.each<WorkloadFacts>(Source::Content::workloads, [&](const Source&, const auto& name, const auto& facts) {
    if (workers == Workers::all) add_worker(graph, cluster, {{facts.job.type->singular, name.ns, name.name}, {}});
    add_waits(graph, cluster, facts, firsts);
    if (workers == Workers::all) find_missing_claims(graph, cluster, facts);
  });
  cluster.each_pod([&](const auto& name, const PodFacts& facts) {
    if (workers == Workers::all) add_worker(graph, cluster, {{pod_type, name.ns, name.name}, {}});
    add_waits(graph, cluster, name, facts);
    if (facts.gated) add_gated_pod(graph, cluster, *facts.gated, firsts);
  });
  // Stage 3: dependencies, owners, and the causes of single nodes.
  explain_refused_starts(graph, cluster);
  evaluate_gate_holders(graph, cluster);
  find_uncounted_pods(graph, cluster);
  for (NodeId id = 0; id < primitive_count; ++id)
    add_dependencies(graph, cluster, id, cluster.primitive_at(graph.nodes[id])->dependencies);
  find_slow_pods(graph, cluster);
  add_owners(graph, cluster, workers);
  add_expired_holders(graph, cluster);
  if (workers == Workers::all) find_ignored_labels(graph, cluster);
  evaluate_progress(graph, cluster);
  find_ignored_revocations(graph, cluster);
  explain_active_deadlines(graph, cluster);
  explain_closed_waits(graph, cluster);
  find_work_that_must_finish(graph, cluster);
  advise_on_missing(graph);
  report_failing_holders(graph, cluster);
  if (workers == Workers::all) report_refused_work(graph, cluster);
  count_waiters(graph);
  // Stage 4: the deadlocks, which need all links, and then the remarks.
  add_deadlocks(graph, cluster);
  mark_duplicates(graph, cluster);
  add_rules(graph, cluster);
  remark_on_labelled_replicas(graph, cluster);
  add_remarks(graph, cluster);
  if (const auto* warnings = inventory.catalogue().plugin_warnings)
    for (const auto& [plugin, warning] : *warnings) graph.hidden.push_back(warning);
  return graph;
}

}  // namespace konductor::kondctl
