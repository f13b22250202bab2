#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <algorithm>
#include <deque>
#include <fmt/format.h>
#include <set>

// Links Pods and workloads to their controllers, so that a chain continues from a Job to its Pods.

namespace konductor::kondctl {
namespace {

/// Adds each Pod with a problem if its kondctl has failed, or if the graph has its owner. Returns the nodes of obsolete
/// Pods: they have ended, and their owner has another Pod or has succeeded.
std::set<NodeId> add_pods_with_problems(Graph& graph, const Snapshot& cluster) {
  std::set<std::string> owners_with_pod;
  std::set<NodeId> obsolete;
  cluster.each_pod([&](const auto&, const PodFacts& facts) {
    if (facts.owner && !facts.has_ended()) owners_with_pod.insert(id_of(facts.owner->ref));
  });
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& facts) {
    if (!facts.problem) return;
    const Incarnation pod_ref{{pod_type, name.ns, name.name}, {}};
    const auto owner = facts.owner ? graph.find(facts.owner->ref) : std::nullopt;
    const bool has_successor = facts.owner && owners_with_pod.contains(id_of(facts.owner->ref));
    const bool is_obsolete = facts.has_ended() && (has_successor || (owner && graph.nodes[*owner].is_done));
    if (!is_obsolete && (facts.kondctl_has_failed || owner)) add_worker(graph, cluster, pod_ref);
    if (const auto node = graph.find(pod_ref.ref); is_obsolete && node) obsolete.insert(*node);
  });
  return obsolete;
}

/// Adds the Pods of deleted workloads, as after `kubectl delete --cascade=orphan`. The claims of such a
/// workload last until its Pods have ended.
void add_orphans(Graph& graph, const Snapshot& cluster) {
  std::unordered_map<std::string, NodeId> deleted;  // holders, by UID and by id_of(), to match creators_of()
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& link = graph.links[id];
    if (!link.is<HoldLink>() || graph.nodes[link.to].presence != Node::Presence::missing) continue;
    const auto* record = cluster.claim_at(graph, id);
    if (record == nullptr || !record->workload) continue;
    deleted.emplace(*record->workload->uid, link.to);
    deleted.emplace(id_of(record->workload->ref), link.to);
  }
  if (deleted.empty()) return;
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& facts) {
    const auto creator = std::ranges::find_if(facts.orphan_of, [&](const auto& key) { return deleted.contains(key); });
    if (creator == facts.orphan_of.end() || facts.has_ended()) return;
    const NodeId holder = deleted.at(*creator);
    const NodeId id = add_worker(graph, cluster, {{pod_type, name.ns, name.name}, {}});
    if (graph.link_between(holder, id)) return;
    Node& pod = graph.nodes[id];
    if (!pod.cause)
      pod.cause = Cause{orphaned_reason,
                        fmt::format("{} was deleted, but it keeps its claims until {} has ended", graph.label(holder),
                                    graph.label(id)),
                        {deletion_fix(pod.ref, "If the queue cannot wait, end the Pod")}};
    graph.connect({.from = holder, .to = id, .type = ChildLink{}, .since = pod.since});
  });
}

std::optional<Incarnation> owner_of(const Snapshot& cluster, const Node& node) {
  if (!node.is<WorkerNode>() || node.presence != Node::Presence::exists) return std::nullopt;
  // A worker has the presence `exists` only if the inventory has it as a Pod or a workload, so `facts` is not null.
  const auto* facts = cluster.facts_of(node.ref);
  const auto* pod = std::get_if<PodFacts>(facts);
  return pod != nullptr ? pod->owner : std::get<WorkloadFacts>(*facts).owner;
}

}  // namespace

void add_owners(Graph& graph, const Snapshot& cluster, Workers workers) {
  std::set<NodeId> done = add_pods_with_problems(graph, cluster);  // starts with the obsolete Pods, which get no link
  add_orphans(graph, cluster);
  std::deque<NodeId> next;  // nodes to link to their owner: those that wait, and failing Pods
  for (NodeId id = 0; id < graph.nodes.size(); ++id)
    if (graph.waits(id) || (graph.nodes[id].cause && graph.nodes[id].ref.type == pod_type)) next.push_back(id);
  for (; !next.empty(); next.pop_front()) {
    const NodeId child = next.front();
    if (done.contains(child)) continue;
    done.insert(child);
    const auto parent = owner_of(cluster, graph.nodes[child]);
    if (!parent) continue;
    const NodeId owner = add_worker(graph, cluster, *parent);
    graph.connect({.from = owner, .to = child, .type = ChildLink{}, .since = graph.nodes[child].since});
    next.push_back(owner);
  }
  if (workers != Workers::all) return;
  for (NodeId id = 0; id < graph.nodes.size(); ++id)
    if (const auto owner = owner_of(cluster, graph.nodes[id]); owner && !done.contains(id))
      add_worker(graph, cluster, *owner);
}

}  // namespace konductor::kondctl
