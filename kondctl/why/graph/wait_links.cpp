#include "kondctl/why/graph/wait_links.hpp"

#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/demand.hpp"
#include "kondctl/why/graph/need_links.hpp"
#include "kondctl/why/graph/primitive_node.hpp"
#include "kondctl/why/graph/worker_node.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

using core::Mode;

Incarnation incarnation_of(const jobs::Workload& job) {
  return {{job.type->singular, job.name.ns, job.name.name}, job.uid};
}

bool is_held(const core::KindDeclaration& kind) {
  return kind.mode == Mode::granted && !kind.consumes();
}

ObjectRef primitive_of(const jobs::Requirement& need, const jobs::Workload& job) {
  return {need.kind->display_name(), need.ns.empty() ? job.name.ns : need.ns, need.primitive};
}

/// Links a workload that does not wait to the primitives that it has passed, or at which it has failed.
void add_passed(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts) {
  const jobs::Workload& job = facts.job;
  for (const jobs::Requirement& need : facts.needs.all) {
    const auto known = graph.ids.find(id_of(primitive_of(need, job)));
    if (known == graph.ids.end() || !graph.nodes[known->second].is<PrimitiveNode>()) continue;
    const NodeId passed = known->second;
    if (need.kind->holders_report && job.finished && !job.succeeded)
      graph.nodes[passed].as<PrimitiveNode>().failed_run =
          graph.label(incarnation_of(job).ref) + " has asked for it, and has failed";
    if (need.kind->mode == Mode::granted) continue;
    const NodeId id = add_worker(graph, cluster, incarnation_of(job));
    if (need.is_own()) graph.nodes[passed].as<PrimitiveNode>().made_for = id;
    const bool has_failed_there =
        job.finished && !job.succeeded && job.is_held && !lets_pass(cluster, graph.nodes[passed], need.round);
    // A new workload gets a new primitive of its own, so nothing must be done about this one.
    if (auto& cause = graph.nodes[passed].cause; need.is_own() && job.finished && cause) cause->cures.clear();
    if (graph.link_between(id, passed)) continue;
    graph.connect(has_failed_there ? Link{id, passed, DependencyLink{}}
                                   : Link{.from = id, .to = passed, .is_met = true});
  }
}

/// Jobs and Pods have their queues in different programs.
std::string queue_key(const WorkloadFacts& facts, bool is_throttled = false) {
  return fmt::format(
      "{} {}", facts.job.type->program(),
      is_throttled ? jobs::throttled_queue_of(facts.job, facts.needs) : jobs::queue_of(facts.job, facts.needs));
}

Cure advice_on_refusal(const WorkloadFacts& facts) {
  if (!facts.job.type->is_pod() || !facts.note.requirement)
    return hint("Read its Events", kubectl_command("describe", incarnation_of(facts.job).ref));
  const jobs::Requirement& need = facts.needs.all[*facts.note.requirement];
  ObjectRef ref = primitive_of(need, facts.job);
  ref.type = kube::to_string(need.kind->primitive_resource());
  return owners_decision(
      fmt::format("Change the Pod's request, or the {}. The Pod then goes on by itself", need.kind->display_name()),
      kubectl_command("edit", ref));
}

/// Without a claim, the annotation "REASON: MESSAGE" of its controller says why a workload waits.
void judge_note(Graph& graph, NodeId id, const WorkloadFacts& facts) {
  const jobs::Workload& job = facts.job;
  Node& node = graph.nodes[id];
  const WaitingNote& note = facts.note;
  const auto waits = graph.open_links<WaitLink>(id);
  const bool has_claim = std::ranges::any_of(waits, [&](LinkId link) { return graph.links[link].has_claim_object(); });
  if (has_claim) return;
  if (note.text.empty()) {
    node.cause = Cause{job.type->is_pod() ? "NoPodsController" : "NoJobsController",
                       fmt::format("`konductor {}` has not looked at {}", job.type->program(), graph.label(id)),
                       {},
                       waiting_since(job) + usual_silence};
  } else if (note.reason == jobs::waiting_reason) {
    for (const LinkId link : waits)
      if (!graph.links[link].message.empty()) graph.links[link].message = kube::one_line(note.message);
  } else if (waits.empty() || !graph.nodes[graph.links[waits.front()].to].cause) {
    if (note.reason != "Deadlock" && note.reason != "NotFound")
      node.cause = Cause{kube::one_line(note.reason),
                         graph.label(id) + " cannot start" + after_colon(note.text),
                         {advice_on_refusal(facts)}};
    if (node.cause && job.type->is_pod() && !waits.empty())
      graph.links[waits.front()].message = "refused: " + node.cause->reason;
  }
}

/// Links a workload without a claim to where the first one with its needs waits. Returns false if there is none.
bool follow_first(Graph& graph, NodeId id, const WorkloadFacts& facts, const jobs::Requirement& next,
                  const FirstWaits& firsts) {
  if (firsts.empty() || !is_held(*next.kind)) return false;
  auto first = firsts.find(queue_key(facts, /*is_throttled=*/true));
  if (first == firsts.end()) first = firsts.find(queue_key(facts));
  if (first == firsts.end() || graph.link_between(graph.links[first->second].to, id)) return false;
  Link link = graph.links[first->second];
  link.from = id;
  link.since = waiting_since(facts.job);
  link.message = "it has not asked yet";
  auto& wait = link.as<WaitLink>();
  wait = {.claim = wait.claim, .is_nested = wait.is_nested};
  wait.claim.object = {};
  wait.claim.stored.reset();
  graph.connect(std::move(link));
  return true;
}

}  // namespace

void note_first_wait(const Graph& graph, const WorkloadFacts& facts, FirstWaits& firsts) {
  if (!facts.job.is_waiting() || facts.needs.all.size() < 2) return;
  const auto id = graph.ids.find(id_of(incarnation_of(facts.job).ref));
  if (id == graph.ids.end()) return;
  for (const LinkId waits : graph.open_links<WaitLink>(id->second)) {
    const core::KindDeclaration* kind = graph.nodes[graph.links[waits].to].kind();
    if (kind != nullptr && is_held(*kind)) firsts.emplace(queue_key(facts), waits);
    if (const auto& claim = graph.links[waits].claim().stored; claim && claim->spec.intent == core::Intent::reserve)
      firsts.emplace(queue_key(facts, /*is_throttled=*/true), waits);
  }
}

bool is_need_met(const Graph& graph, const Snapshot& cluster, NodeId job, NodeId asked, const jobs::Requirement& need) {
  // Most Jobs have a waiting claim, which spares them the search through all holders.
  if (graph.link_between(job, asked)) return false;
  return need.kind->mode == Mode::granted ? graph.link_between(asked, job).has_value()
                                          : lets_pass(cluster, graph.nodes[asked], need.round);
}

void add_waits(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts, const FirstWaits& firsts) {
  const jobs::Workload& job = facts.job;
  if (!job.is_waiting()) return add_passed(graph, cluster, facts);
  if (facts.needs.all.empty() && facts.needs.event.reason.empty()) return;
  const NodeId id = add_worker(graph, cluster, incarnation_of(job));
  std::vector<std::pair<const jobs::Requirement*, NodeId>> needs;
  std::vector<bool> met;
  for (const jobs::Requirement& need : facts.needs.all) {
    const ObjectRef ref = primitive_of(need, job);
    // Konductor makes the Job's own primitive. It is nobody's mistake if that does not exist yet.
    if (need.is_own() && !graph.ids.contains(id_of(ref))) continue;
    const NodeId asked = add_primitive(graph, cluster, *need.kind, {ref.ns, ref.name});
    needs.emplace_back(&need, asked);
    if (need.is_own()) graph.nodes[asked].as<PrimitiveNode>().made_for = id;
    met.push_back(is_need_met(graph, cluster, id, asked, need));
  }
  const auto stages = jobs::stages_of(met, !graph.open_links<WaitLink>(id).empty());
  for (std::size_t i = 0; i < needs.size(); ++i) {
    const auto [need, asked] = needs[i];
    const bool grants = need->kind->mode == Mode::granted;
    if (graph.link_between(id, asked)) continue;
    if (const auto held = grants ? graph.link_between(asked, id) : std::nullopt) {
      graph.links[*held].may_end |= stages[i] == jobs::RequirementStage::out_of_order;
    } else if (stages[i] == jobs::RequirementStage::next && follow_first(graph, id, facts, *need, firsts)) {
      continue;
    } else if (!grants || stages[i] == jobs::RequirementStage::next ||
               graph.nodes[asked].presence == Node::Presence::missing) {
      graph.connect({.from = id,
                     .to = asked,
                     .type = WaitLink{.claim = {.units = need->units}},
                     .is_met = met[i],
                     .since = waiting_since(job),
                     .message = grants ? "it has not asked yet" : ""});
    } else if (const auto& later = graph.nodes[asked].as<PrimitiveNode>();
               need->is_held() && later.capacity && later.used + need->units > *later.capacity) {
      if (auto* worker = std::get_if<WorkerNode>(&graph.nodes[id].role)) worker->also_full = asked;
    }
  }
  if (!graph.nodes[id].cause) judge_note(graph, id, facts);
}

void add_waits(Graph& graph, const Snapshot& cluster, const kube::NamespacedName& pod, const PodFacts& facts) {
  const Incarnation who{{pod_type, pod.ns, pod.name}, {}};
  for (const RunningClient& client : facts.clients) {
    if (client.primitive.name.empty()) {
      const NodeId id = add_worker(graph, cluster, who);
      const ObjectRef ref{client.kind->display_name(), pod.ns, {}};
      const NodeId unstored =
          graph.add({PrimitiveNode{client.kind}, ref, id_of(ref) + "@" + facts.uid + client.container});
      graph.nodes[unstored].state = "in container " + kube::quoted(client.container);
      graph.connect({.from = id, .to = unstored, .since = client.since.value_or(cluster.now)});
      add_needs(graph, cluster, unstored, client.dependencies);
      continue;
    }
    const NodeId awaited = add_primitive(graph, cluster, *client.kind, client.primitive);
    const bool is_missing = graph.nodes[awaited].presence == Node::Presence::missing;
    if (client.kind->mode == Mode::granted ? !is_missing : lets_pass(cluster, graph.nodes[awaited], client.round))
      continue;
    if (const NodeId id = add_worker(graph, cluster, who); !graph.link_between(id, awaited))
      graph.connect({.from = id, .to = awaited, .since = client.since.value_or(cluster.now)});
  }
  if (!facts.script) return;
  const NodeId id = add_worker(graph, cluster, who);
  if (Node& node = graph.nodes[id]; !node.cause && !graph.waits(id)) {
    node.cause = facts.script;
    node.cause->message.insert(0, graph.label(id) + " ");
  }
}

void check_claims(Graph& graph, const Snapshot& cluster, const WorkloadFacts& facts) {
  const jobs::Workload& job = facts.job;
  if (job.is_held || job.is_over()) return;
  const NodeId id = add_worker(graph, cluster, incarnation_of(job));
  for (const jobs::Requirement& need : facts.needs.all) {
    if (!is_held(*need.kind) ||
        cluster.inventory.listing_of(Source::Content::claims, need.kind->claim_resource(), job.name.ns) == nullptr)
      continue;
    const auto primitive = graph.ids.find(id_of(primitive_of(need, job)));
    if (graph.nodes[id].is_managed() && primitive != graph.ids.end() &&
        (facts.needs.all.size() == 1 || graph.link_between(primitive->second, id)))
      continue;
    graph.nodes[id].cause = Cause{"RunsWithoutClaim",
                                  fmt::format("{} is running without a claim on {}, so the limit does not count it",
                                              graph.label(id), to_string(need)),
                                  {hint("Read its Events", kubectl_command("describe", graph.nodes[id].ref))}};
  }
}

}  // namespace konductor::kondctl
