#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <map>
#include <set>

// Finds rolling updates in a deadlock: the new Pods wait for a primitive that the old Pods hold, and Kubernetes ends no
// old Pod before a new one is ready. A new Pod waits behind a scheduling gate, or in kondctl.

namespace konductor::kondctl {
namespace {

struct Rollout {
  DeploymentFacts deployment;
  std::int64_t started = 0;  // its Pods that are neither held back, terminating nor ended

  /// Returns whether Kubernetes will end a started Pod, at the latest when all started Pods are ready.
  [[nodiscard]] bool ends_a_pod() const {
    const std::int64_t may_be_unavailable = deployment.is_rolling ? deployment.max_unavailable : 0;
    return deployment.is_changing || started > deployment.replicas - may_be_unavailable;
  }
};

using Rollouts = std::map<std::string, Rollout>;  // by id_of() the Deployment

std::string owner_id_of(const PodFacts* pod) {
  return pod != nullptr && pod->owner ? id_of(pod->owner->ref) : std::string{};
}

/// Returns whether the Pod does not get ready before it has its grants.
bool is_held_back(const Graph& graph, const Snapshot& cluster, const ObjectRef& ref, const PodFacts& pod) {
  if (pod.gated) return true;
  const auto node = graph.find(ref);
  if (!node || !pod.is_unready) return false;
  // A pending Pod waits in an init container. A running Pod may only be starting, and get ready while it waits.
  constexpr std::chrono::minutes usual_readiness{1};
  return std::ranges::any_of(graph.open_links<WaitLink>(*node), [&](LinkId id) {
    return pod.phase == "Pending" || cluster.now - graph.links[id].since.value_or(cluster.now) >= usual_readiness;
  });
}

/// Returns all Deployments, because one that does not roll can hold a primitive too. Returns none if none is rolling.
Rollouts rollouts_in(const Graph& graph, const Snapshot& cluster) {
  Rollouts rollouts;
  const auto add = [&](const Source&, const auto& name, const auto& facts) {
    rollouts.emplace(id_of({deployment_type, name.ns, name.name}), Rollout{facts});
  };
  cluster.inventory.each<DeploymentFacts>(Source::Content::deployments, add);
  if (std::ranges::none_of(rollouts, [](const auto& entry) { return entry.second.deployment.is_rolling; })) return {};
  // An inventory has either whole Pods or only their metadata, so no Pod is counted twice.
  for (const Source::Content content : {Source::Content::pods, Source::Content::pod_metadata}) {
    cluster.inventory.each<PodFacts>(content, [&](const Source&, const kube::NamespacedName& name, const PodFacts&) {
      // Metadata does not show a Pod's scheduling gates, but the list of pending Pods does.
      const ObjectRef ref{pod_type, name.ns, name.name};
      const auto* pod = std::get_if<PodFacts>(cluster.facts_of(ref));
      if (pod == nullptr || pod->is_terminating || pod->has_ended() || is_held_back(graph, cluster, ref, *pod)) return;
      if (const auto owner = rollouts.find(owner_id_of(pod)); owner != rollouts.end()) ++owner->second.started;
    });
  }
  return rollouts;
}

/// Returns the holders that keep the primitive until a user changes their Deployment.
std::vector<LinkId> lasting_holders(const Graph& graph, const Snapshot& cluster, const Rollouts& rollouts,
                                    NodeId primitive) {
  std::vector<LinkId> holders = graph.open_links<HoldLink>(primitive);
  std::erase_if(holders, [&](LinkId id) {
    if (!graph.links[id].as<HoldLink>().is_of_replica) return true;
    const auto owner = rollouts.find(owner_id_of(cluster.pod_at(graph.nodes[graph.links[id].to])));
    return owner == rollouts.end() || owner->second.ends_a_pod();
  });
  return holders;
}

/// `waits` is the claim of a new Pod.
Cause cause_of_rollout(const Graph& graph, NodeId id, const Link& waits, const Rollout& rollout) {
  const NodeId primitive = waits.to;
  const DeploymentFacts& deployment = rollout.deployment;
  const std::string fact = fmt::format(
      "the rollout of {} is in a deadlock: its new Pods wait for {}{}, which its old Pods hold. Kubernetes ends no old "
      "Pod, because",
      graph.label(id), graph.subject(primitive), by_rules(waits));
  const ObjectRef& ref = graph.nodes[id].ref;
  const std::string patch = kubectl_command("patch", ref) + " -p ";
  Cause cause{rollout_deadlock_reason, {}};
  // A rollout replaces its old Pods anyway. So only ending all of them at once counts as lost work.
  if (rollout.started == deployment.replicas) {
    cause.message = fact + " maxUnavailable comes to 0";
    cause.fixes.push_back(safe_fix("To let one old Pod end first",
                                   patch + R"('{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}')"));
  } else {
    cause.message = fmt::format("{} only {} of {} replicas can run", fact, rollout.started, deployment.replicas);
    cause.fixes.push_back(
        disruptive_fix(ref, "To let all old Pods end first, with a downtime",
                       patch + R"('{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}')"));
  }
  // The other two fixes are only for kinds that let a Pod release its grant once it is ready.
  if (!graph.nodes[primitive].kind()->limits_starts) return cause;
  cause.fixes.push_back(owners_decision(
      fmt::format("A higher limit protects less. It needs room for {} Pods, also for their key if they have one",
                  deployment.replicas + 1),
      graph.edit_command(primitive)));
  cause.fixes.push_back(limit_only_starts(waits, "the old Pods and the template"));
  return cause;
}

/// Returns the waiting claims of an owner's Pods that are held back, by primitive. Returns none if a Pod is about to
/// start.
std::map<NodeId, std::vector<LinkId>> blocked_claims_of(const Graph& graph, const Snapshot& cluster, NodeId owner) {
  std::map<NodeId, std::vector<LinkId>> claims;
  for (const LinkId runs : graph.open_links<ChildLink>(owner)) {
    const NodeId id = graph.links[runs].to;
    const PodFacts* pod = cluster.pod_at(graph.nodes[id]);
    if (pod == nullptr || !is_held_back(graph, cluster, graph.nodes[id].ref, *pod)) continue;
    if (pod->gated && pod->gated->needs.all.empty()) continue;
    const std::vector<LinkId> waits = graph.open_links(id);
    if (waits.empty()) return {};
    for (const LinkId link : waits)
      if (graph.links[link].position() != 0) claims[graph.links[link].to].push_back(link);
  }
  return claims;
}

}  // namespace

std::vector<Finding> find_stuck_rollouts(const Graph& graph, const Snapshot& cluster, const WhatIf& what_if) {
  const Rollouts rollouts = rollouts_in(graph, cluster);
  std::vector<Finding> found;
  for (const auto& [name, rollout] : rollouts) {
    const auto deployment = graph.ids.find(name);
    if (!rollout.deployment.is_rolling || rollout.ends_a_pod() || deployment == graph.ids.end()) continue;
    std::set<NodeId> involved = {deployment->second};
    std::optional<LinkId> blocked;  // stays set only if old Pods block the new ones at every primitive
    for (const auto& [primitive, waiting] : blocked_claims_of(graph, cluster, deployment->second)) {
      std::vector<LinkId> links = lasting_holders(graph, cluster, rollouts, primitive);
      std::vector<NodeId> old_pods;
      for (const LinkId held : links)
        if (const NodeId pod = graph.links[held].to; owner_id_of(cluster.pod_at(graph.nodes[pod])) == name)
          old_pods.push_back(pod);
      links.append_range(waiting);
      // It is a deadlock only if the new Pods are blocked with these holders, and would be granted without them.
      if (old_pods.empty() || !what_if(primitive, links).empty() || what_if(primitive, waiting).empty()) {
        blocked.reset();
        break;
      }
      blocked = waiting.front();
      involved.insert_range(old_pods);
      for (const LinkId link : waiting) involved.insert(graph.links[link].from);
    }
    if (blocked)
      found.push_back({cause_of_rollout(graph, deployment->second, graph.links[*blocked], rollout),
                       {involved.begin(), involved.end()}});
  }
  return found;
}

}  // namespace konductor::kondctl
