// A Job's activeDeadlineSeconds also counts the time for which its Pods wait behind scheduling gates. This step of
// build_graph() tells the user so in two cases. While the Job runs, each gated Pod gets a remark with the time that is
// left. After the Job has exceeded its deadline, the cause of its failure says whether a Pod was still gated.
#include "jobs/claims/reasons.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <map>
#include <string_view>

namespace konductor::kondctl {
namespace {

Fix how_to_count_only_work() {
  return hint("To count only the work, move activeDeadlineSeconds from the Job's spec into its Pod template");
}

void remark_on_deadline(Graph& graph, const Snapshot& cluster, NodeId pod, const ObjectRef& owner) {
  const auto* job = std::get_if<WorkloadFacts>(cluster.facts_of(owner));
  if (job == nullptr || !job->active_deadline || !job->job.running_since || job->job.is_over()) return;
  const kube::WallTime ends = std::max(*job->job.running_since + *job->active_deadline, cluster.now);
  graph.nodes[pod].as<WorkerNode>().remarks.push_back(
      {deadline_reason,
       fmt::format("{} has {} left of its activeDeadlineSeconds of {}. That time also runs while {} waits, and the Job "
                   "fails when it is over",
                   graph.label(owner), age_of(cluster.now, ends), kube::to_string(*job->active_deadline),
                   graph.label(pod)),
       {how_to_count_only_work()}});
}

/// The Job controller names a Pod JOB-RANDOM or JOB-INDEX-RANDOM. It shortens a long name of a Job, and this function
/// does not recognize the Pods of such a Job.
bool is_name_of_pod(std::string_view name, const WorkloadFacts& job) {
  constexpr std::size_t random_length = 5;
  const std::string stem = job.job.name.name + "-";
  if (!name.starts_with(stem)) return false;
  name.remove_prefix(stem.size());
  if (!job.is_indexed) return name.size() == random_length && !name.contains('-');
  const std::size_t digits = name.find_first_not_of("0123456789");
  const bool has_index = digits > 0 && digits < name.size() && name[digits] == '-';
  return has_index && name.size() == digits + 1 + random_length;
}

struct GateEvents {
  std::optional<kube::WallTime> last;
  bool has_started = false;
};
using GateEventsByPod = std::map<kube::NamespacedName, GateEvents>;

/// The Job controller deletes the Pods at the deadline, so only their Events show whether they were still gated.
void explain_exceeded_deadline(Graph& graph, NodeId id, const WorkloadFacts& job, const GateEventsByPod& events) {
  const kube::NamespacedName& name = job.job.name;
  std::optional<ObjectRef> queued;
  bool has_events = false;
  const std::string pod_prefix = name.name + "-";
  for (auto pod = events.lower_bound({name.ns, pod_prefix});
       pod != events.end() && pod->first.ns == name.ns && pod->first.name.starts_with(pod_prefix); ++pod) {
    // Events outlive their Pods, so they may be those of an earlier Job with the same name.
    const bool is_of_previous_job = pod->second.last < kube::WallTime{kube::Duration{job.job.created}};
    if (is_of_previous_job || !is_name_of_pod(pod->first.name, job)) continue;
    has_events = true;
    if (!pod->second.has_started) queued = ObjectRef{pod_type, name.ns, pod->first.name};
  }
  if (!queued && (has_events || !job.gates_its_pods)) return;
  Cause& cause = *graph.nodes[id].cause;
  if (cause.message.ends_with('.')) cause.message.pop_back();
  if (queued)
    cause.message += fmt::format(". The time ran out in the queue: {} was still waiting behind its scheduling gate",
                                 graph.label(*queued));
  else
    cause.message +=
        ". The time may have run out in the queue, because activeDeadlineSeconds also counts the wait of gated Pods";
  cause.fixes.insert(cause.fixes.begin(), how_to_count_only_work());
}

}  // namespace

void explain_active_deadlines(Graph& graph, const Snapshot& cluster) {
  GateEventsByPod events;
  const auto add_event = [&events](const auto&, const auto&, const RefusalFacts& event) {
    GateEvents& pod = events[{event.workload.ns, event.workload.name}];
    pod.last = std::max(pod.last, event.time);
    if (event.reason == jobs::started_reason || event.reason == jobs::started_without_waiting_reason)
      pod.has_started = true;
  };
  cluster.inventory.each<RefusalFacts>(Source::Content::gate_events, add_event);
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    if (!node.is<WorkerNode>() || node.presence != Node::Presence::exists) continue;
    const PodFacts* pod = cluster.pod_at(node);
    if (pod != nullptr && pod->gated && pod->owner) remark_on_deadline(graph, cluster, id, pod->owner->ref);
    const auto* job = std::get_if<WorkloadFacts>(cluster.facts_of(node.ref));
    if (job != nullptr && job->has_exceeded_deadline() && node.cause)
      explain_exceeded_deadline(graph, id, *job, events);
  }
}

}  // namespace konductor::kondctl
