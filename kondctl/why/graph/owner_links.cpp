#include "kondctl/why/graph/owner_links.hpp"

#include "kondctl/why/graph/worker_node.hpp"

#include <algorithm>
#include <deque>
#include <fmt/format.h>
#include <set>

namespace konductor::kondctl {
namespace {

/// A Pod that does not run matters if its kondctl fails, or if the graph has its owner. A Pod that has ended matters
/// only while no other has taken its place. Returns the nodes of those that no longer matter.
std::set<NodeId> add_troubled_pods(Graph& graph, const Snapshot& cluster) {
  std::set<std::string> have_a_pod;
  std::set<NodeId> history;
  cluster.each_pod([&](const auto&, const PodFacts& facts) {
    if (facts.owner && !facts.has_ended()) have_a_pod.insert(id_of(facts.owner->ref));
  });
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& facts) {
    if (!facts.trouble) return;
    const Incarnation who{{pod_type, name.ns, name.name}, {}};
    const std::string owner = facts.owner ? id_of(facts.owner->ref) : std::string{};
    const auto owner_node = graph.ids.find(owner);
    const bool has_owner = owner_node != graph.ids.end();
    const bool is_history =
        facts.has_ended() && (have_a_pod.contains(owner) || (has_owner && graph.nodes[owner_node->second].is_done));
    if (!is_history && (facts.client_has_failed || has_owner)) add_worker(graph, cluster, who);
    if (const auto node = graph.ids.find(id_of(who.ref)); is_history && node != graph.ids.end())
      history.insert(node->second);
  });
  return history;
}

/// The claim of a deleted workload lasts as long as its Pods do. After `kubectl delete --cascade=orphan` they go on.
void add_orphans(Graph& graph, const Snapshot& cluster) {
  std::unordered_map<std::string, NodeId> deleted;  // holders, by both results that creators_of can have for them
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& link = graph.links[id];
    if (!link.is<HoldLink>() || graph.nodes[link.to].presence != Node::Presence::missing) continue;
    const auto* known = cluster.claim_at(graph, id);
    if (known == nullptr || !known->workload) continue;
    deleted.emplace(known->workload->uid, link.to);
    deleted.emplace(id_of(known->workload->ref), link.to);
  }
  if (deleted.empty()) return;
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& facts) {
    const auto creator = std::ranges::find_if(facts.orphan_of, [&](const auto& one) { return deleted.contains(one); });
    if (creator == facts.orphan_of.end() || facts.has_ended()) return;
    const NodeId holder = deleted.at(*creator);
    const NodeId id = add_worker(graph, cluster, {{pod_type, name.ns, name.name}, {}});
    if (graph.link_between(holder, id)) return;
    Node& pod = graph.nodes[id];
    if (!pod.cause)
      pod.cause = Cause{"Orphaned",
                        fmt::format("{} was deleted, but it keeps its claims until {} has ended", graph.label(holder),
                                    graph.label(id)),
                        {deletion(pod.ref, "If the queue cannot wait, end the Pod")}};
    graph.connect({.from = holder, .to = id, .type = ChildLink{}, .since = pod.since});
  });
}

std::optional<Incarnation> owner_of(const Snapshot& cluster, const Node& node) {
  if (!node.is<WorkerNode>() || node.presence != Node::Presence::exists) return std::nullopt;
  const auto* facts = cluster.facts_of(node.ref);
  const auto* pod = std::get_if<PodFacts>(facts);
  return pod != nullptr ? pod->owner : std::get<WorkloadFacts>(*facts).owner;
}

}  // namespace

void add_owners(Graph& graph, const Snapshot& cluster, Workers workers) {
  std::set<NodeId> done = add_troubled_pods(graph, cluster);
  add_orphans(graph, cluster);
  std::deque<NodeId> next;
  for (NodeId id = 0; id < graph.nodes.size(); ++id)
    if (graph.waits(id) || (graph.nodes[id].cause && graph.nodes[id].ref.type == pod_type)) next.push_back(id);
  for (; !next.empty(); next.pop_front()) {
    const NodeId part = next.front();
    const auto owned = done.insert(part).second ? owner_of(cluster, graph.nodes[part]) : std::nullopt;
    if (!owned) continue;
    const NodeId owner = add_worker(graph, cluster, *owned);
    graph.connect({.from = owner, .to = part, .type = ChildLink{}, .since = graph.nodes[part].since});
    next.push_back(owner);
  }
  if (workers != Workers::all) return;
  for (NodeId id = 0; id < graph.nodes.size(); ++id)
    if (const auto owner = owner_of(cluster, graph.nodes[id]); owner && !done.contains(id))
      add_worker(graph, cluster, *owner);
}

}  // namespace konductor::kondctl
