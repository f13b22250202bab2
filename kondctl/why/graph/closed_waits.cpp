// A wait for a closed primitive is normal, with two exceptions. The worker may need several such primitives that are
// never open at the same time. Or the worker is a replica, which its controller lacks until the opening.
#include "core/model/command_roles.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/common_opening.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <utility>

namespace konductor::kondctl {
namespace {

/// The wait of one worker for a closed primitive.
struct ClosedWait {
  LinkId link = 0;
  std::vector<NodeId> needed = {};            // all primitives of kinds that close; empty if kondctl cannot know them
  std::optional<CommonOpening> opening = {};  // of `needed`; absent if that is empty, or kondctl cannot read one
};

std::vector<NodeId> closing_primitives_of(Graph& graph, const Snapshot& cluster, LinkId id) {
  const Link& link = graph.links[id];
  const NodeId awaited = link.to;
  const WorkloadFacts* workload = cluster.workload_at(graph.nodes[link.from]);
  const PodFacts* pod = cluster.pod_at(graph.nodes[link.from]);
  const ClaimRecord* record = cluster.claim_at(graph, id);
  const auto add = [&](const core::KindDeclaration& kind, const kube::NamespacedName& name) {
    return add_primitive(graph, cluster, kind, name);
  };
  std::vector<NodeId> needed;
  if (workload != nullptr) {
    for (const jobs::Requirement& need : workload->needs.all)
      if (need.kind->closes)
        needed.push_back(add(*need.kind, {need.ns.empty() ? workload->job.name.ns : need.ns, need.primitive}));
    return needed;
  }
  // A client reserves a primitive that closes only if it has further claims, which it gives up during the wait.
  if (record == nullptr || record->view.claim.spec.intent != core::Intent::reserve) return {awaited};
  if (pod == nullptr) return {};
  for (const RunningClient& client : pod->clients) {
    needed.clear();
    for (const auto& [kind, name] : client.closing) needed.push_back(add(*kind, name));
    if (std::ranges::contains(needed, awaited)) return needed;
  }
  return {};
}

std::optional<CommonOpening> opening_of(const Graph& graph, const Snapshot& cluster, const std::vector<NodeId>& needed,
                                        int failed_searches) {
  // A search that finds nothing takes about 0.1 s, and live views build the graph again at each change.
  constexpr int max_long_searches = 3;
  constexpr int about_a_year = 1600;
  constexpr int about_a_month = 128;
  std::vector<ClosingPrimitive> primitives;
  for (const NodeId id : needed) {
    const PrimitiveFacts* stored = cluster.primitive_at(graph.nodes[id]);
    if (stored == nullptr) return std::nullopt;
    primitives.push_back({graph.nodes[id].kind(), &stored->primitive});
  }
  if (primitives.empty()) return std::nullopt;
  return find_common_opening(primitives, cluster.now,
                             failed_searches < max_long_searches ? about_a_year : about_a_month);
}

/// Returns at most one wait for each worker. It leaves out the workers that have a more basic problem.
std::vector<ClosedWait> find_closed_waits(Graph& graph, const Snapshot& cluster) {
  const auto has_cause = [&graph](LinkId id) { return graph.links[id].cause || graph.nodes[graph.links[id].to].cause; };
  std::map<std::vector<NodeId>, std::optional<CommonOpening>> openings;  // many workers need the same primitives
  std::vector<ClosedWait> found;
  int failed_searches = 0;
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    std::vector<LinkId> closed = graph.open_links<WaitLink>(id);
    std::erase_if(closed, [&](LinkId link) { return !counts_as_closed(cluster, graph.nodes[graph.links[link].to]); });
    if (closed.empty() || std::ranges::any_of(closed, has_cause)) continue;
    std::vector<NodeId> needed = closing_primitives_of(graph, cluster, closed.front());
    const auto [known, is_new] = openings.try_emplace(needed);
    std::optional<CommonOpening>& opening = known->second;
    if (is_new) opening = opening_of(graph, cluster, needed, failed_searches);
    if (is_new && opening && opening->outcome == CommonOpening::Outcome::not_found) ++failed_searches;
    found.push_back({closed.front(), std::move(needed), opening});
  }
  return found;
}

std::string time_text(kube::WallTime time, kube::WallTime now) {
  return fmt::format("{} (in {})", kube::to_rfc3339(time), age_of(now, time));
}

/// Explains a wait for at least two primitives.
Cause explain_overlap(const Graph& graph, const ClosedWait& wait, kube::WallTime now) {
  using Outcome = CommonOpening::Outcome;
  const NodeId worker = graph.links[wait.link].from;
  std::vector<std::string> names;
  std::vector<Fix> fixes;
  for (const NodeId id : wait.needed) {
    names.push_back(graph.subject(id));
    fixes.push_back(owners_decision(fmt::format("Or change when {} is open", names.back()), graph.edit_command(id)));
  }
  const std::string needs =
      fmt::format("{} starts only when {} are open at the same time", graph.label(worker), join_with_and(names));
  if (!wait.opening) {
    const Node& unread = graph.nodes[*std::ranges::find_if(
        wait.needed, [&graph](NodeId id) { return graph.nodes[id].presence != Node::Presence::exists; })];
    return {unread.cause->reason, fmt::format("{}, but {}", needs, unread.cause->message), unread.cause->fixes};
  }
  const auto [outcome, time, culprit] = *wait.opening;
  fixes.insert(fixes.begin(), hint("Let the work wait for fewer of them"));
  switch (outcome) {
    case Outcome::found:
      return {common_opening_reason, fmt::format("{}. That is next the case at {}", needs, time_text(time, now))};
    case Outcome::no_opening:
      return {unknown_opening_reason,
              fmt::format("{}. Whether that will happen is not known, because {} does not open by itself", needs,
                          names[culprit])};
    case Outcome::not_stated:
      return {plugin_failed_reason,
              fmt::format("{}. Whether that will happen is not known, because the plugin does not say when {} is open",
                          needs, names[culprit]),
              {hint("Check that kondctl has the operator's version of this plugin", "kondctl plugin list")}};
    case Outcome::never:
      return {no_common_opening_reason,
              fmt::format("{}, but that never happens. They are not open together before {}, and {} stays closed from "
                          "then on",
                          needs, kube::to_rfc3339(time), names[culprit]),
              std::move(fixes)};
    case Outcome::not_found: break;
  }
  return {no_common_opening_reason,
          fmt::format("{}, but that does not happen before {}, and kondctl has not looked further", needs,
                      kube::to_rfc3339(time)),
          std::move(fixes)};
}

Cause explain_unseen_claims(const Graph& graph, const Link& link) {
  return {
      unknown_opening_reason,
      fmt::format("{} needs further primitives, which it requests only while {} is open. kondctl cannot see whether "
                  "one of them is closed at those times",
                  graph.label(link.from), graph.subject(link.to))};
}

std::vector<Fix> fixes_for_replicas(const Graph& graph, const Link& link, const ObjectRef& owner) {
  const Node& primitive = graph.nodes[link.to];
  const std::string subject = graph.subject(link.to);
  std::vector<Fix> fixes;
  if (link.claim().imposed) {
    fixes.push_back(ask_owner_of(rules_of(link), "To let replicas start at any time,", "to exempt these Pods"));
  } else {
    fixes.push_back(
        owners_decision(fmt::format("To let replicas start at any time, remove {} from the Pod template", subject),
                        kubectl_command("edit", owner)));
  }
  // A Deployment replaces gated Pods when its template changes. Other controllers may wait until those are ready.
  if (link.claim().imposed || owner.type != deployment_type)
    fixes.push_back(safe_fix("Then delete each gated Pod, so that it is created again",
                             kubectl_command("delete", graph.nodes[link.from].ref)));
  if (const auto* run = core::command_for(*primitive.kind(), core::Action::run))
    fixes.push_back(hint(
        fmt::format("To limit only the time of rollouts, deploy with `kondctl {} {}`", primitive.ref.type, run->verb)));
  return fixes;
}

/// Returns how many Pods a Deployment has beyond its replicas. During a rollout, that many can wait without harm.
std::int64_t surge_of(const Snapshot& cluster, const ObjectRef& owner) {
  std::int64_t surge = 0;
  cluster.inventory.each<DeploymentFacts>(Source::Content::deployments,
                                          [&](const auto&, const auto& name, const DeploymentFacts& facts) {
                                            if (owner == ObjectRef{deployment_type, name.ns, name.name})
                                              surge = facts.surge;
                                          });
  return surge;
}

/// `waits` are those of the gated Pods of one controller.
void report_missing_replicas(Graph& graph, const Snapshot& cluster, const std::vector<const ClosedWait*>& waits) {
  const ObjectRef& owner = cluster.pod_at(graph.nodes[graph.links[waits.front()->link].from])->owner->ref;
  const bool lacks_replicas = std::ssize(waits) > surge_of(cluster, owner);
  const std::string pods = fmt::format("{} of its Pods {}", waits.size(), waits.size() == 1 ? "waits" : "wait");
  for (const ClosedWait* wait : waits) {
    Link& link = graph.links[wait->link];
    const std::string subject = graph.subject(link.to);
    const bool has_time = wait->opening && wait->opening->outcome == CommonOpening::Outcome::found;
    if (has_time && wait->opening->time == cluster.now) continue;  // the operator is just opening it
    const std::string until = has_time ? time_text(wait->opening->time, cluster.now) : subject + " opens";
    const std::string message =
        lacks_replicas ? fmt::format("replicas of {} are missing until {}, because {} at a scheduling gate for {}",
                                     graph.label(owner), until, pods, subject)
                       : fmt::format(
                             "the rollout of {} stands still until {}, because {} at a scheduling gate for {}. If a "
                             "replica is lost meanwhile, it may be missing until then",
                             graph.label(owner), until, pods, subject);
    link.cause = Cause{replicas_missing_reason, message, fixes_for_replicas(graph, link, owner)};
  }
}

}  // namespace

void explain_closed_waits(Graph& graph, const Snapshot& cluster) {
  const std::vector<ClosedWait> waits = find_closed_waits(graph, cluster);
  std::map<std::string, std::vector<const ClosedWait*>> replicas;  // by id_of() their controller
  for (const ClosedWait& wait : waits) {
    Link& link = graph.links[wait.link];
    auto* worker = std::get_if<WorkerNode>(&graph.nodes[link.from].role);
    if (worker == nullptr) continue;
    if (wait.needed.empty()) worker->remarks.push_back(explain_unseen_claims(graph, link));
    if (wait.needed.size() > 1) {
      Cause cause = explain_overlap(graph, wait, cluster.now);
      if (cause.reason == common_opening_reason || cause.reason == unknown_opening_reason)
        worker->remarks.push_back(std::move(cause));
      else
        link.cause = std::move(cause);
    }
    const PodFacts* pod = cluster.pod_at(graph.nodes[link.from]);
    if (!link.cause && pod != nullptr && pod->gated && pod->is_replica())
      replicas[id_of(pod->owner->ref)].push_back(&wait);
  }
  for (const auto& [owner, of_owner] : replicas) report_missing_replicas(graph, cluster, of_owner);
}

}  // namespace konductor::kondctl
