#include "core/model/reasons.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/graph/reasons.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <limits>
#include <map>
#include <utility>

// Pods that wait behind a scheduling gate of Konductor, or hold a claim through one. `konductor pods` manages them.

namespace konductor::kondctl {
namespace {

constexpr std::chrono::minutes usual_start{5};  // from the removal of scheduling gates until the Pod is ready

/// If this returns false, a claim that kondctl has not found may still exist.
bool sees_all_claims(const Snapshot& cluster, const std::string& ns) {
  const Catalogue& catalogue = cluster.inventory.catalogue();
  return catalogue.missing.empty() && std::ranges::all_of(catalogue.kinds, [&](const core::KindDeclaration& kind) {
           return kind.mode != core::Mode::granted || cluster.sees_claims(kind, ns);
         });
}

std::vector<Fix> fixes_for_unready_holder(const Link& held, const ObjectRef& pod) {
  if (held.claim().imposed)
    return {ask_owner_of(rules_of(held), "To give later Pods a deadline,", "to add --ready-timeout"),
            deletion_fix(pod, "If the queue cannot wait, end the Pod")};
  return {safe_fix(
      "Give it a deadline, also in its template",
      fmt::format("{} {}={}m", kubectl_command("annotate", pod), jobs::ready_timeout_annotation, usual_start.count()))};
}

/// `held` is the claim that a Pod keeps after its scheduling gates were removed.
void evaluate_opened_pod(Graph& graph, Link& held, const PodFacts& pod, const OpenedPod& opened) {
  Node& node = graph.nodes[held.to];
  const bool is_pending = pod.phase == "Pending";
  if (is_pending) held.message = "pending";
  const auto& imposed = held.claim().imposed;
  const bool is_until_ready = imposed ? imposed->holds_until_ready : opened.holds_until_ready;
  const bool has_ready_timeout = imposed ? imposed->ready_timeout.has_value() : opened.has_ready_timeout;
  held.as<HoldLink>().is_of_replica = !is_until_ready && pod.is_replica();
  held.as<HoldLink>().is_until_ready = is_until_ready;
  if (!is_until_ready) return;
  // The Pod counts as managed, because `konductor pods` must still release its claim.
  node.as<WorkerNode>().is_managed = true;
  held.message = "until it is ready";
  // A running Pod can get ready while one of its processes waits. An init container that waits prevents that.
  held.may_end = has_ready_timeout || !is_pending;
  if (has_ready_timeout || opened.is_ready) return;
  // If the Pod has a problem of its own (`node.cause`), this is reported at once. Otherwise the Pod gets time to start.
  held.cause =
      Cause{holder_not_ready_reason,
            fmt::format("{} is not ready, and holds {} until it is", graph.label(held.to), graph.subject(held.from)),
            fixes_for_unready_holder(held, node.ref),
            /*normal_until=*/node.cause ? kube::WallTime{} : opened.since + usual_start};
}

/// Returns a string that is equal for Pods that wait for the same things for the same reasons.
std::string wait_signature(const Graph& graph, NodeId id, const WorkloadFacts& facts) {
  const Node& pod = graph.nodes[id];
  const std::string why_idle = facts.needs.event ? facts.needs.event->message : "";
  std::string text = fmt::format("{} {} {} {}", pod.cause ? pod.cause->reason : "", pod.is_deadlocked, why_idle,
                                 fmt::join(rules_in_gates(facts.job), ", "));
  for (const LinkId waits : graph.open_links(id)) {
    const Link& link = graph.links[waits];
    const Node& awaited = graph.nodes[link.to];
    const auto own = std::ranges::find_if(facts.needs.all, [&](const jobs::Requirement& need) {
      return need.is_own() && need.primitive == awaited.ref.name;
    });
    const std::string target = own == facts.needs.all.end() ? awaited.id : own->items_text();
    text += fmt::format("\n{} {} {}", target, link.claim().key, link.cause ? link.cause->reason : "");
  }
  return text;
}

/// Returns the Pod's lowest position in any queue, or the maximum if it has none.
std::size_t best_position_of(const Graph& graph, NodeId id) {
  std::size_t best = std::numeric_limits<std::size_t>::max();
  for (const LinkId link : graph.nodes[id].links)
    if (graph.links[link].position() != 0) best = std::min(best, graph.links[link].position());
  return best;
}

struct GateClaims {
  std::ptrdiff_t held = 0;
  std::optional<NodeId> awaited;  // a primitive for which a claim still waits
};

/// If a Pod without scheduling gates may exceed a limit, returns the reason, as a sentence without its subject.
/// Otherwise returns an empty string. `konductor pods` writes its Warnings on the same conditions.
std::string how_uncounted(const Graph& graph, const Snapshot& cluster, const Node& node, const GateClaims& claims) {
  const PodFacts& pod = *cluster.pod_at(node);
  if (pod.opened) {
    const bool has_lost = claims.held < pod.opened->claims_to_hold && sees_all_claims(cluster, node.ref.ns);
    return has_lost ? "lacks a claim that it was started with, so a limit does not count it" : "";
  }
  if (claims.awaited)
    return fmt::format(
        "has not waited, because somebody has removed its scheduling gates. {} counts it only from its turn on",
        graph.subject(*claims.awaited));
  if (claims.held > 0) {
    // A normal start removes the waiting note. So only that note is proof: the Pod's owner may have removed the
    // annotation that shows a normal start.
    if (!pod.has_waiting_note) return {};
    return "has not waited, because somebody has removed its scheduling gates. It has got its claim since";
  }
  // The Pod has no claim. Only the annotation of a rule can still show that the Pod should have waited.
  if (!pod.has_skipped_rule || !sees_all_claims(cluster, node.ref.ns)) return {};
  return "has not waited, because somebody has removed the scheduling gate that a rule gave it. It has no claim, so no "
         "limit counts it";
}

}  // namespace

void add_gated_pod(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts) {
  const kube::NamespacedName& name = facts.job.name;
  add_worker(graph, cluster, {{pod_type, name.ns, name.name}, {}});
  add_waits(graph, cluster, facts, firsts);
  // If a primitive that was created for this Pod alone has failed, replace the usual advice to reset or delete it.
  for (const jobs::Requirement& need : facts.needs.all) {
    const auto own = graph.find({need.kind->display_name(), name.ns, need.primitive});
    if (!need.is_own() || !own) continue;
    if (auto& cause = graph.nodes[*own].cause; cause && cause->reason == failed_reason)
      cause->fixes = {hint("Repeat the work that has failed. The Pod continues by itself when that succeeds")};
  }
}

void evaluate_gate_holders(Graph& graph, const Snapshot& cluster) {
  std::map<NodeId, kube::WallTime> last_grants;  // by Pod, for Pods that are still gated
  for (Link& held : graph.links) {
    if (!held.is<HoldLink>() || !held.claim().is_of_gate) continue;
    const PodFacts* pod = cluster.pod_at(graph.nodes[held.to]);
    if (pod == nullptr) continue;
    if (pod->gated) last_grants[held.to] = std::max(last_grants[held.to], held.since.value_or(cluster.now));
    if (!pod->opened) continue;
    evaluate_opened_pod(graph, held, *pod, *pod->opened);
    for (const LinkId waits : graph.open_links<WaitLink>(held.to))
      if (graph.links[waits].to == held.from) graph.links[waits].as<WaitLink>().is_nested = true;
  }
  for (const auto& [id, granted] : last_grants) {
    if (graph.nodes[id].cause || !graph.open_links(id).empty()) continue;
    graph.nodes[id].cause =
        Cause{no_pods_controller_reason,
              fmt::format("{} has all that it needs, but `konductor pods` has not started it", graph.label(id)),
              /*fixes=*/{},
              /*normal_until=*/granted + reply_grace};
  }
}

void find_uncounted_pods(Graph& graph, const Snapshot& cluster) {
  std::map<NodeId, GateClaims> by_pod;
  for (const Link& link : graph.links) {
    if (!link.claim().is_of_gate) continue;
    GateClaims& claims = by_pod[link.worker()];
    if (link.is<HoldLink>()) ++claims.held;
    if (link.is<WaitLink>() && !link.is_met) claims.awaited = link.to;
  }
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    Node& node = graph.nodes[id];
    const PodFacts* pod = cluster.pod_at(node);
    if (pod == nullptr || pod->gated || pod->is_terminating || pod->has_ended()) continue;
    const auto found = by_pod.find(id);
    const std::string how = how_uncounted(graph, cluster, node, found == by_pod.end() ? GateClaims{} : found->second);
    if (how.empty()) continue;
    node.cause = Cause{core::runs_without_claim_reason,
                       graph.label(id) + " " + how,
                       {deletion_fix(node.ref, "If that does harm, end it")}};
  }
}

void mark_duplicates(Graph& graph, const Snapshot& cluster) {
  std::map<std::pair<NodeId, std::string>, std::vector<NodeId>> groups;
  for (const Link& link : graph.links) {
    const PodFacts* pod = link.is<ChildLink>() ? cluster.pod_at(graph.nodes[link.to]) : nullptr;
    if (pod != nullptr && pod->gated)
      groups[{link.from, wait_signature(graph, link.to, *pod->gated)}].push_back(link.to);
  }
  const auto rank = [&graph](NodeId id) { return std::pair(best_position_of(graph, id), graph.nodes[id].since); };
  for (const auto& [signature, group] : groups) {
    const NodeId first = std::ranges::min(group, {}, rank);
    for (const NodeId id : group) graph.nodes[id].as<WorkerNode>().is_duplicate = id != first;
    graph.nodes[first].as<WorkerNode>().duplicates = group.size() - 1;
  }
}

}  // namespace konductor::kondctl
