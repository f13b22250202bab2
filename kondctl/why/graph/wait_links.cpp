#include "core/model/claim_lifetime.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/demand.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "kondctl/tables/claim_tables.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <fmt/format.h>

// Links for waits without a claim object. They follow from annotations of workloads, and from command lines in Pods.

namespace konductor::kondctl {
namespace {

using core::Mode;

Incarnation incarnation_of(const jobs::Workload& job) {
  return {{job.type->singular, job.name.ns, job.name.name}, job.uid};
}

bool is_held_until_released(const core::KindDeclaration& kind) {
  return kind.mode == Mode::granted && !kind.consumes();
}

ObjectRef primitive_of(const jobs::Requirement& need, const jobs::Workload& job) {
  return {need.kind->display_name(), need.ns.empty() ? job.name.ns : need.ns, need.primitive};
}

/// Links a workload that no longer waits to the primitives that it has passed, or at which it has failed.
void add_past_waits(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts) {
  const jobs::Workload& job = facts.job;
  for (const jobs::Requirement& need : facts.needs.all) {
    const auto known = graph.find(primitive_of(need, job));
    if (!known || !graph.nodes[*known].is<PrimitiveNode>()) continue;
    const NodeId passed = *known;
    // The holders of such a kind report how their work has ended, so a failed run matters to the others that wait.
    if (need.kind->holders_report && job.finished && !job.succeeded)
      graph.nodes[passed].as<PrimitiveNode>().failed_run =
          graph.label(incarnation_of(job).ref) + " has asked for it, and has failed";
    if (need.kind->mode == Mode::granted) continue;  // add_claims() has linked what it holds
    const NodeId id = add_worker(graph, cluster, incarnation_of(job));
    if (need.is_own()) graph.nodes[passed].as<PrimitiveNode>().made_for = id;
    // A workload that has failed while it was still suspended has never started. If the primitive is not open, the
    // primitive has stopped it. A DependencyLink then lets `why` continue to that primitive.
    const bool has_failed_there = job.finished && !job.succeeded && job.has_suspend_value &&
                                  !is_open_for(cluster, graph.nodes[passed], need.round);
    // A finished workload runs again only if it is recreated, and then gets a new primitive. So this one needs no fix.
    if (auto& cause = graph.nodes[passed].cause; need.is_own() && job.finished && cause) cause->fixes.clear();
    if (graph.link_between(id, passed)) continue;
    graph.connect(has_failed_there ? Link{id, passed, DependencyLink{}}
                                   : Link{.from = id, .to = passed, .is_met = true});
  }
}

/// Returns the key in FirstWaits. Jobs and Pods have separate queues, and throttled workloads have queues of their own.
std::string queue_key(const WorkloadFacts& facts, bool is_throttled = false) {
  return fmt::format(
      "{} {}", facts.job.type->program(),
      is_throttled ? jobs::throttled_queue_of(facts.job, facts.needs) : jobs::queue_of(facts.job, facts.needs));
}

Fix fix_for_refusal(const WorkloadFacts& facts) {
  if (!facts.note.requirement)
    return hint("Read its Events", kubectl_command("describe", incarnation_of(facts.job).ref));
  const jobs::Requirement& need = facts.needs.all[*facts.note.requirement];
  ObjectRef ref = primitive_of(need, facts.job);
  ref.type = kube::to_string(need.kind->primitive_resource());
  if (!facts.job.type->is_pod())
    return owners_decision(fmt::format("Change the request, or the {}. After a denial the workload asks again in {}",
                                       need.kind->display_name(), kube::to_string(core::default_keep_terminal)),
                           kubectl_command("edit", ref));
  return owners_decision(fmt::format("Change {}the {}. The Pod then continues by itself",
                                     need.imposed ? "" : "the Pod's request, or ", need.kind->display_name()),
                         kubectl_command("edit", ref));
}

void apply_waiting_note(Graph& graph, const Snapshot& cluster, NodeId id, const WorkloadFacts& facts) {
  const jobs::Workload& job = facts.job;
  Node& node = graph.nodes[id];
  const WaitingNote& note = facts.note;
  const auto waits = graph.open_links<WaitLink>(id);
  const bool has_claim = std::ranges::any_of(waits, [&](LinkId link) { return graph.links[link].has_claim_object(); });
  if (has_claim) return;
  if (note.text.empty()) {  // its controller has not seen it
    node.cause = Cause{job.type->is_pod() ? no_pods_controller_reason : no_jobs_controller_reason,
                       fmt::format("`konductor {}` has not looked at {}", job.type->program(), graph.label(id)),
                       /*fixes=*/{},
                       /*normal_until=*/waiting_since(job) + reply_grace};
  } else if (note.reason == core::waiting_reason) {
    const std::string message = kube::one_line(note.message);
    for (const LinkId wait : waits) {
      Link& link = graph.links[wait];
      // Only a link that says "it has not asked yet" has a message here. The note replaces that message.
      if (link.message.empty()) continue;
      // The workload may have a claim that the user cannot list. The note then quotes the message of that claim.
      const bool is_current =
          note.quotes_default_message || cluster.sees_claims(*graph.nodes[link.to].kind(), job.name.ns);
      link.message = is_current ? message : as_last_known(message);
    }
  } else if (waits.empty() || !graph.nodes[graph.links[waits.front()].to].cause) {  // no primitive shows why
    // The graph shows deadlocks and missing objects by itself, so the note about them is not repeated.
    const bool kondctl_finds_it = note.reason == core::deadlock_reason || note.reason == core::not_found_reason;
    if (!kondctl_finds_it)
      node.cause = Cause{kube::one_line(note.reason),
                         fmt::format("{} cannot start{}", graph.label(id), after_colon(note.text)),
                         {fix_for_refusal(facts)}};
    if (node.cause && (job.type->is_pod() || note.requirement) && !waits.empty())
      graph.links[waits.front()].message = "refused: " + node.cause->reason;
  }
}

/// Gives the workload `id` a copy of the WaitLink of the first workload in its queue (see record_first_wait()). Returns
/// false if there is no link to copy.
bool follow_first(Graph& graph, NodeId id, const WorkloadFacts& facts, const jobs::Requirement& next,
                  const FirstWaits& firsts) {
  if (firsts.empty() || !is_held_until_released(*next.kind)) return false;
  // A throttled queue for these requirements takes precedence. If this workload holds the primitive, it follows nobody.
  auto first = firsts.find(queue_key(facts, /*is_throttled=*/true));
  if (first == firsts.end()) first = firsts.find(queue_key(facts));
  if (first == firsts.end() || graph.link_between(graph.links[first->second].to, id)) return false;
  Link link = graph.links[first->second];
  link.from = id;
  link.since = waiting_since(facts.job);
  link.message = "it has not asked yet";
  auto& wait = link.as<WaitLink>();
  wait = {.claim = wait.claim, .is_nested = wait.is_nested};  // the rest describes only the first workload
  wait.claim.object = {};
  wait.claim.stored.reset();
  const auto need = std::ranges::find(facts.needs.all, graph.nodes[link.to].ref,
                                      [&facts](const auto& candidate) { return primitive_of(candidate, facts.job); });
  wait.claim.imposed = need == facts.needs.all.end() ? std::nullopt : need->imposed;
  graph.connect(std::move(link));
  return true;
}

bool is_requirement_met(const Graph& graph, const Snapshot& cluster, NodeId job, NodeId primitive,
                        const jobs::Requirement& need) {
  // Most Jobs have a waiting claim, so this check usually avoids the search through all holders.
  if (graph.link_between(job, primitive)) return false;
  if (need.kind->mode == Mode::granted) return graph.link_between(primitive, job).has_value();
  return is_open_for(cluster, graph.nodes[primitive], need.round);
}

std::string message_without_claim(const jobs::Requirement& need, bool is_closed) {
  return need.kind->mode == Mode::granted && !is_closed ? "it has not asked yet" : "";
}

bool cannot_grant(const Node& primitive) {
  return primitive.presence == Node::Presence::missing || primitive.as<PrimitiveNode>().is_paused;
}

Cause explain_missing_claim(const Graph& graph, NodeId id, const jobs::Workload& job, const jobs::Requirement& need) {
  const Node& node = graph.nodes[id];
  Cause cause{core::runs_without_claim_reason,
              fmt::format("{} is running without a claim on {}, so the limit does not count it", graph.label(id),
                          to_string(need)),
              {hint("Read its Events", kubectl_command("describe", node.ref))}};
  if (job.has_annotation(jobs::started_annotation) || job.is_managed_by_kueue()) return cause;
  const std::string hold = fmt::format("{}: {}", job.type->hold.path, jobs::to_string(job.type->hold.value));
  cause.message += fmt::format(". It got its label after it had started, or it has run without {}", hold);
  if (const auto& cronjob = node.as<WorkerNode>().cronjob)
    cause.fixes.push_back(edit_fix(
        *cronjob, fmt::format("Check that the jobTemplate of {} has the label and {}", graph.label(*cronjob), hold)));
  else
    cause.fixes.push_back(hint(fmt::format("Create the next {} with the label and {}", job.type->kind, hold)));
  return cause;
}

}  // namespace

void find_stopping_workloads(Graph& graph, const Snapshot& cluster) {
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    Node& node = graph.nodes[graph.links[id].to];
    if (!graph.links[id].is<HoldLink>() || !node.is_managed_workload() || node.cause) continue;
    const WorkloadFacts* facts = cluster.workload_at(node);
    const ClaimRecord* record = cluster.claim_at(graph, id);
    if (facts == nullptr || record == nullptr || !facts->job.is_waiting()) continue;
    const auto used = jobs::split_list(facts->job.annotation(jobs::started_annotation));
    if (!std::ranges::contains(used, record->view.claim.metadata.uid)) continue;
    node.state = "is suspended and waits for its Pods to end";
    node.since.reset();
    node.as<WorkerNode>().is_stopping = true;
    node.as<WorkerNode>().symptom = "it is suspended, and keeps its claims until its Pods are gone";
  }
}

void record_first_wait(const Graph& graph, const WorkloadFacts& facts, FirstWaits& firsts) {
  if (!facts.job.is_waiting() || facts.needs.all.size() < 2) return;
  const auto id = graph.find(incarnation_of(facts.job).ref);
  if (!id) return;
  for (const LinkId waits : graph.open_links<WaitLink>(*id)) {
    const core::KindDeclaration* kind = graph.nodes[graph.links[waits].to].kind();
    if (kind != nullptr && is_held_until_released(*kind)) firsts.emplace(queue_key(facts), waits);
    if (const auto& claim = graph.links[waits].claim().stored; claim && claim->spec.intent == core::Intent::reserve)
      firsts.emplace(queue_key(facts, /*is_throttled=*/true), waits);
  }
}

/// The worker will ask for this primitive later. Notes on the worker whether it would have to wait for it now.
void note_if_full(Graph& graph, NodeId id, NodeId primitive, const jobs::Requirement& need) {
  auto* worker = std::get_if<WorkerNode>(&graph.nodes[id].role);
  if (worker == nullptr) return;
  const auto& later = graph.nodes[primitive].as<PrimitiveNode>();
  if (!is_held_until_released(*need.kind) || !later.capacity) return;
  const std::int64_t missing = later.used + need.units - *later.capacity;
  if (missing > 0) worker->also_full.push_back({primitive, missing});
}

void add_waits(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts) {
  const jobs::Workload& job = facts.job;
  if (!job.is_waiting()) return add_past_waits(graph, cluster, facts);
  // A workload that requests nothing still gets a node if `needs.event` says why, as when its request is invalid.
  if (facts.needs.all.empty() && !facts.needs.event) return;
  const NodeId id = add_worker(graph, cluster, incarnation_of(job));
  if (graph.nodes[id].is_stopping()) return;
  std::vector<std::pair<const jobs::Requirement*, NodeId>> needs;
  std::vector<bool> met;
  for (const jobs::Requirement& need : facts.needs.all) {
    const ObjectRef ref = primitive_of(need, job);
    // Konductor creates the Job's own primitive, so it is no error if that does not exist yet.
    if (need.is_own() && !graph.find(ref)) continue;
    const NodeId primitive = add_primitive(graph, cluster, *need.kind, {ref.ns, ref.name});
    needs.emplace_back(&need, primitive);
    if (need.is_own()) graph.nodes[primitive].as<PrimitiveNode>().made_for = id;
    met.push_back(is_requirement_met(graph, cluster, id, primitive, need));
  }
  // Requirements are acquired in order. Of the primitives that grant, only the next, missing and paused ones get a
  // link.
  const auto stages = jobs::stages_of(met, !graph.open_links<WaitLink>(id).empty());
  // While a primitive is closed, the workload waits for that, and requests nothing.
  const auto is_closed = [&](const auto& need) { return counts_as_closed(cluster, graph.nodes[need.second]); };
  const bool is_any_closed = std::ranges::any_of(needs, is_closed);
  for (std::size_t i = 0; i < needs.size(); ++i) {
    const auto [need, primitive] = needs[i];
    const bool grants = need->kind->mode == Mode::granted;
    const bool is_next = is_any_closed ? is_closed(needs[i]) : stages[i] == jobs::RequirementStage::next;
    if (graph.link_between(id, primitive)) continue;
    if (const auto held = grants ? graph.link_between(primitive, id) : std::nullopt) {
      // The workload releases this grant again if a primitive is closed, or if it has got the grant out of order.
      graph.links[*held].may_end |= is_any_closed || stages[i] == jobs::RequirementStage::out_of_order;
    } else if (is_next && follow_first(graph, id, facts, *need, firsts)) {
      continue;
    } else if (!grants || is_next || cannot_grant(graph.nodes[primitive])) {
      Link link{id, primitive, WaitLink{.claim = {.units = need->units, .imposed = need->imposed}}, /*is_met=*/met[i]};
      link.since = waiting_since(job);
      link.message = message_without_claim(*need, is_closed(needs[i]));
      graph.connect(std::move(link));
    } else {
      note_if_full(graph, id, primitive, *need);
    }
  }
  if (!graph.nodes[id].cause) apply_waiting_note(graph, cluster, id, facts);
}

void add_waits(Graph& graph, const Snapshot& cluster, const kube::NamespacedName& pod, const PodFacts& facts) {
  const Incarnation pod_ref{{pod_type, pod.ns, pod.name}, {}};
  for (const RunningClient& client : facts.clients) {
    // This kondctl names no primitive, but its flags list the objects that it waits for. In the graph, a primitive
    // without a name stands for that list.
    if (client.primitive.name.empty()) {
      const NodeId id = add_worker(graph, cluster, pod_ref);
      const ObjectRef ref{client.kind->display_name(), pod.ns, {}};
      const NodeId unstored =
          graph.add({PrimitiveNode{client.kind}, ref, id_of(ref) + "@" + facts.uid + client.container});
      graph.nodes[unstored].state = "in container " + kube::quoted(client.container);
      graph.connect({.from = id, .to = unstored, .since = client.since.value_or(cluster.now)});
      add_dependencies(graph, cluster, unstored, client.dependencies);
      continue;
    }
    const NodeId awaited = add_primitive(graph, cluster, *client.kind, client.primitive);
    const bool is_missing = graph.nodes[awaited].presence == Node::Presence::missing;
    const bool has_claim = client.kind->mode == Mode::granted && !is_missing;  // add_claims() has linked it
    const bool has_passed =
        client.kind->mode != Mode::granted && is_open_for(cluster, graph.nodes[awaited], client.round);
    if (has_claim || has_passed) continue;
    if (const NodeId id = add_worker(graph, cluster, pod_ref); !graph.link_between(id, awaited))
      graph.connect({.from = id, .to = awaited, .since = client.since.value_or(cluster.now)});
  }
  if (!facts.script) return;
  const NodeId id = add_worker(graph, cluster, pod_ref);
  if (Node& node = graph.nodes[id]; !node.cause && !graph.waits(id)) {
    node.cause = facts.script;
    node.cause->message.insert(0, graph.label(id) + " ");
  }
}

void find_missing_claims(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts) {
  const jobs::Workload& job = facts.job;
  if (job.has_suspend_value || job.is_over()) return;
  const NodeId id = add_worker(graph, cluster, incarnation_of(job));
  for (const jobs::Requirement& need : facts.needs.all) {
    if (!is_held_until_released(*need.kind) || !cluster.sees_claims(*need.kind, job.name.ns)) continue;
    const auto primitive = graph.find(primitive_of(need, job));
    // A running workload is marked as managed only if add_claims() has found a claim for it.
    const bool has_some_claim = graph.nodes[id].is_managed();  // with a single requirement, it is for this one
    if (has_some_claim && primitive && (facts.needs.all.size() == 1 || graph.link_between(*primitive, id))) continue;
    const Cause cause = explain_missing_claim(graph, id, job, need);
    graph.nodes[id].cause = cause;
    if (primitive) graph.notices.push_back({{cause, {*primitive, id}}});
  }
}

}  // namespace konductor::kondctl
