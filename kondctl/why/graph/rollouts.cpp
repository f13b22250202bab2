#include "kondctl/why/graph/rollouts.hpp"

#include "jobs/workloads/pod.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <set>

namespace konductor::kondctl {
namespace {

struct Rollout {
  DeploymentFacts deployment;
  std::int64_t started = 0;  // its Pods that are neither gated nor ending

  /// Returns whether Kubernetes ends a started Pod, at the latest when all of them are ready.
  [[nodiscard]] bool ends_a_pod() const {
    return deployment.is_changing ||
           started > deployment.replicas - (deployment.is_rolling ? deployment.max_unavailable : 0);
  }
};

using Rollouts = std::map<std::string, Rollout>;  // by id_of() the Deployment

std::string owner_id_of(const PodFacts* pod) {
  return pod != nullptr && pod->owner ? id_of(pod->owner->ref) : std::string{};
}

Rollouts rollouts_in(const Snapshot& cluster) {
  Rollouts all;
  cluster.inventory.each<DeploymentFacts>(Source::Content::deployments,
                                          [&](const Source&, const auto& name, const auto& facts) {
                                            all.emplace(id_of({deployment_type, name.ns, name.name}), Rollout{facts});
                                          });
  if (std::ranges::none_of(all, [](const auto& one) { return one.second.deployment.is_rolling; })) return {};
  for (const Source::Content of : {Source::Content::pods, Source::Content::pod_metadata}) {
    cluster.inventory.each<PodFacts>(of, [&](const Source&, const kube::NamespacedName& name, const PodFacts&) {
      // Metadata does not show a Pod's scheduling gates, but the list of pending Pods does.
      const auto* pod = std::get_if<PodFacts>(cluster.facts_of({pod_type, name.ns, name.name}));
      if (pod == nullptr || pod->gated || pod->is_terminating || pod->has_ended()) return;
      if (const auto owner = all.find(owner_id_of(pod)); owner != all.end()) ++owner->second.started;
    });
  }
  return all;
}

/// Returns the links to the holders that keep the primitive until people change their Deployments.
std::vector<LinkId> lasting_holders(const Graph& graph, const Snapshot& cluster, const Rollouts& all,
                                    NodeId primitive) {
  std::vector<LinkId> holders = graph.open_links<HoldLink>(primitive);
  std::erase_if(holders, [&](LinkId id) {
    const PodFacts* pod = cluster.pod_at(graph.nodes[graph.links[id].to]);
    if (!graph.links[id].claim().is_of_gate || pod == nullptr || !pod->opened || pod->opened->holds_until_ready)
      return true;
    const auto owner = all.find(owner_id_of(pod));
    return owner == all.end() || owner->second.ends_a_pod();
  });
  return holders;
}

Cause cause_of_rollout(const Graph& graph, NodeId id, NodeId primitive, const Rollout& rollout) {
  const DeploymentFacts& deployment = rollout.deployment;
  const std::string fact = fmt::format(
      "the rollout of {} is in a deadlock: its new Pods wait for {}, which its old Pods hold. Kubernetes ends no old "
      "Pod, because",
      graph.label(id), graph.subject(primitive));
  const ObjectRef& ref = graph.nodes[id].ref;
  const std::string patch = kubectl_command("patch", ref) + " -p ";
  const bool has_all = rollout.started == deployment.replicas;
  Cause cause{"RolloutDeadlock",
              has_all ? fact + " maxUnavailable comes to 0"
                      : fmt::format("{} only {} of {} replicas can run", fact, rollout.started, deployment.replicas)};
  // A rollout replaces its old Pods in any case. So only the end of all of them at once counts as lost work.
  cause.cures.push_back(has_all
                            ? fix("To let one old Pod end first",
                                  patch + R"('{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}')")
                            : ending(ref, "To let all old Pods end first, with a downtime",
                                     patch + R"('{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}')"));
  if (!graph.nodes[primitive].kind()->limits_starts) return cause;
  cause.cures.push_back(owners_decision(
      fmt::format("A higher limit protects less. It needs room for {} Pods, also for their key if they have one",
                  deployment.replicas + 1),
      graph.edit_command(primitive)));
  cause.cures.push_back(
      hint(fmt::format("If only starts need a limit, give the old Pods and the template the annotation {}: Ready",
                       jobs::until_annotation)));
  return cause;
}

/// Returns the waiting claims of an owner's gated Pods, by primitive. Returns none if one of the Pods is about to
/// start.
std::map<NodeId, std::vector<LinkId>> gate_claims_of(const Graph& graph, const Snapshot& cluster, NodeId owner) {
  std::map<NodeId, std::vector<LinkId>> claims;
  for (const LinkId runs : graph.open_links<ChildLink>(owner)) {
    const NodeId id = graph.links[runs].to;
    const PodFacts* pod = cluster.pod_at(graph.nodes[id]);
    if (pod == nullptr || !pod->gated || pod->gated->needs.all.empty()) continue;
    const std::vector<LinkId> waits = graph.open_links(id);
    if (waits.empty()) return {};
    for (const LinkId link : waits)
      if (graph.links[link].position() != 0) claims[graph.links[link].to].push_back(link);
  }
  return claims;
}

}  // namespace

std::vector<Finding> find_stuck_rollouts(const Graph& graph, const Snapshot& cluster, const WhatIf& what_if) {
  const Rollouts all = rollouts_in(cluster);
  std::vector<Finding> found;
  for (const auto& [name, rollout] : all) {
    const auto deployment = graph.ids.find(name);
    if (!rollout.deployment.is_rolling || rollout.ends_a_pod() || deployment == graph.ids.end()) continue;
    std::set<NodeId> members = {deployment->second};
    std::optional<NodeId> full;
    for (const auto& [primitive, waiting] : gate_claims_of(graph, cluster, deployment->second)) {
      std::vector<LinkId> links = lasting_holders(graph, cluster, all, primitive);
      std::vector<NodeId> old_pods;
      for (const LinkId held : links)
        if (const NodeId pod = graph.links[held].to; owner_id_of(cluster.pod_at(graph.nodes[pod])) == name)
          old_pods.push_back(pod);
      links.insert(links.end(), waiting.begin(), waiting.end());
      // If the claims would also wait without holders, the end of an old Pod is no cure.
      if (old_pods.empty() || !what_if(primitive, links).empty() || what_if(primitive, waiting).empty()) {
        full.reset();
        break;
      }
      full = primitive;
      members.insert(old_pods.begin(), old_pods.end());
      for (const LinkId link : waiting) members.insert(graph.links[link].from);
    }
    if (full)
      found.push_back({cause_of_rollout(graph, deployment->second, *full, rollout), {members.begin(), members.end()}});
  }
  return found;
}

}  // namespace konductor::kondctl
