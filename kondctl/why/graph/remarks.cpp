#include "jobs/claims/demand.hpp"
#include "jobs/workloads/keys.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>

// Remarks point out settings that are valid, but may not do what the user expects.

namespace konductor::kondctl {
namespace {

std::string priority_class_at(const Snapshot& cluster, const Node& worker) {
  if (const PodFacts* pod = cluster.pod_at(worker)) return pod->priority_class;
  const WorkloadFacts* workload = cluster.workload_at(worker);
  return workload != nullptr ? workload->priority_class : std::string{};
}

void remark_on_priority_classes(Graph& graph, const Snapshot& cluster, NodeId primitive) {
  const std::vector<LinkId>& queue = graph.nodes[primitive].queue();
  const auto class_of = [&](LinkId id) { return priority_class_at(cluster, graph.nodes[graph.links[id].from]); };
  // A class that all waiters have, such as the cluster's default, raises no expectation about their order.
  if (queue.size() > 1 && std::ranges::count(queue, class_of(queue.front()), class_of) == std::ssize(queue)) return;
  for (const LinkId id : queue) {
    const std::string name = class_of(id);
    const NodeId waiter = graph.links[id].from;
    if (name.empty() || !graph.nodes[waiter].is<WorkerNode>()) continue;
    if (graph.links[id].claim().imposed) continue;  // its author cannot choose a priority
    const WorkloadFacts* workload = cluster.workload_at(graph.nodes[waiter]);
    const ClaimRecord* record = cluster.claim_at(graph, id);
    const bool workload_sets_priority = workload != nullptr && workload->needs.options.priority;
    const bool claim_sets_priority = record != nullptr && !record->view.claim.spec.by_default;
    if (workload_sets_priority || claim_sets_priority) continue;

    std::string means = "a priority for its claim, as by kondctl's --priority";
    if (workload != nullptr) means = fmt::format("the annotation {}", jobs::priority_annotation);
    graph.nodes[waiter].as<WorkerNode>().remarks.push_back(
        {priority_class_reason,
         fmt::format("{} has the PriorityClass {}, which does not order the queue of {}", graph.label(waiter),
                     kube::one_line(name), graph.subject(primitive)),
         {hint(fmt::format("To order it, give such work {}. A higher number goes first", means))}});
  }
}

/// Returns whether an item in a workload's list of dependencies names this Deployment without a state or condition.
bool names_only_deployment(const std::string& item, const ObjectRef& ref) {
  return ref.type == deployment_type && item.ends_with("/" + ref.name) &&
         builtin_type(kube::in_lower_case(item.substr(0, item.find_first_of("./")))) == ref.type;
}

/// Warns if a replica waits for a Deployment, and so for each of its rollouts. `primitive` lists what `waiter` awaits.
void remark_on_rollouts(Graph& graph, const Snapshot& cluster, NodeId primitive, NodeId waiter) {
  const PodFacts* pod = cluster.pod_at(graph.nodes[waiter]);
  if (pod == nullptr || !pod->gated || !pod->owner || !pod->is_replica()) return;
  for (const LinkId id : graph.open_links<DependencyLink>(primitive)) {
    const Node& awaited = graph.nodes[graph.links[id].to];
    if (awaited.presence == Node::Presence::missing) continue;
    for (const jobs::Requirement& need : pod->gated->needs.all) {
      const auto item = std::ranges::find_if(
          need.items, [&awaited](const std::string& text) { return names_only_deployment(text, awaited.ref); });
      if (item == need.items.end()) continue;
      graph.nodes[waiter].as<WorkerNode>().remarks.push_back(
          {awaits_rollout_reason,
           fmt::format("each new Pod of {} stays gated during each rollout of {}, also if it only replaces a lost Pod",
                       graph.label(pod->owner->ref), graph.label(awaited.ref)),
           {owners_decision(
               fmt::format("If the previous version is enough, write {}:Available in the template's annotation {}{}",
                           kube::one_line(*item), jobs::prefix, need.kind->for_job.word),
               kubectl_command("edit", pod->owner->ref))}});
    }
  }
}

void remark_on_shared_units(Graph& graph, const Snapshot& cluster, NodeId primitive) {
  constexpr std::size_t max_named = 3;
  if (graph.nodes[primitive].kind()->units_field.empty()) return;
  Notice notice;
  std::vector<std::string> named;
  std::vector<Fix> fixes;
  for (const LinkId id : graph.open_links<HoldLink>(primitive)) {
    const Link& held = graph.links[id];
    const Node& holder = graph.nodes[held.to];
    const WorkloadFacts* facts = holder.is_running() ? cluster.workload_at(holder) : nullptr;
    if (facts == nullptr || !facts->job.type->is_batch_job() || facts->job.pods < 2 || held.claim().units != 1)
      continue;
    notice.workers.insert(held.to);
    if (named.size() < max_named) named.push_back(fmt::format("{} ({} Pods)", graph.label(held.to), facts->job.pods));
    if (!fixes.empty()) continue;
    const std::string text =
        fmt::format("If each Pod needs its own unit, give the next Job the annotation {}{}: {}", jobs::prefix,
                    graph.nodes[primitive].kind()->units_field, jobs::one_for_each_pod);
    const auto& cronjob = holder.as<WorkerNode>().cronjob;
    fixes = {cronjob ? edit_fix(*cronjob, fmt::format("{}, in the jobTemplate of {}", text, graph.label(*cronjob)))
                     : hint(text)};
  }
  if (named.empty()) return;
  notice.finding = {{shared_unit_reason,
                     fmt::format("{} counts one unit for all parallel Pods of {}", graph.subject(primitive),
                                 join_with_and(std::move(named), notice.workers.size())),
                     std::move(fixes)},
                    {primitive}};
  graph.notices.push_back(std::move(notice));
}

/// See jobs::WaitQueues.
bool may_insist(const WorkloadFacts& facts) {
  if (jobs::times_given_back(facts.job) == 0) return false;
  jobs::Requirements locks = facts.needs;
  std::erase_if(locks.all, [](const jobs::Requirement& need) { return !need.is_held(); });
  const auto demand = jobs::demand_of(facts.job, /*claims=*/{}, locks);
  return demand && demand->is_starved;
}

void remark_on_kept_locks(Graph& graph, const Snapshot& cluster, NodeId primitive) {
  for (const LinkId id : graph.open_links<HoldLink>(primitive)) {
    const NodeId holder = graph.links[id].to;
    const WorkloadFacts* facts = graph.waits(holder) ? cluster.workload_at(graph.nodes[holder]) : nullptr;
    if (facts == nullptr || !facts->job.is_waiting() || graph.links[id].may_end || !may_insist(*facts)) continue;
    const std::vector<LinkId> waits = graph.open_links<WaitLink>(holder);
    if (waits.empty()) continue;
    const NodeId awaited = graph.links[waits.front()].to;
    graph.nodes[holder].as<WorkerNode>().remarks.push_back(
        {keeps_locks_reason,
         fmt::format("{} has not started, but keeps {} while it waits for {}. It has given its locks back three times, "
                     "and might otherwise never get all of them at once",
                     graph.label(holder), graph.subject(primitive), graph.subject(awaited)),
         {hint("To see what it waits for", status_command(graph.nodes[awaited].ref))}});
  }
}

}  // namespace

void add_remarks(Graph& graph, const Snapshot& cluster) {
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    if (!node.is<PrimitiveNode>() || node.presence == Node::Presence::missing) continue;
    if (node.kind()->mode == core::Mode::granted) {
      remark_on_priority_classes(graph, cluster, id);
      remark_on_shared_units(graph, cluster, id);
      remark_on_kept_locks(graph, cluster, id);
    }
    if (const auto waiter = node.as<PrimitiveNode>().made_for) remark_on_rollouts(graph, cluster, id, *waiter);
  }
}

}  // namespace konductor::kondctl
