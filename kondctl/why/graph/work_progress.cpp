#include "core/model/reasons.hpp"
#include "jobs/claims/pending_holder.hpp"
#include "jobs/claims/wait_options.hpp"
#include "jobs/workloads/keys.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/api_messages.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <fmt/format.h>
#include <string_view>
#include <unordered_map>

// Decides from its Pods whether a worker really works, and finds work that must not be ended.

namespace konductor::kondctl {
namespace {

struct NamedPod {
  ObjectRef ref;
  const PodFacts* facts = nullptr;
};

/// These proxies and agents serve the other containers of their Pod, and never end by themselves.
bool is_known_sidecar(std::string_view container) {
  constexpr std::array<std::string_view, 12> names{
      "istio-proxy",     "linkerd-proxy",  "envoy",       "envoy-sidecar", "kuma-sidecar",  "consul-dataplane",
      "cloud-sql-proxy", "cloudsql-proxy", "vault-agent", "daprd",         "otc-container", "jaeger-agent"};
  return std::ranges::contains(names, container);
}

/// Returns a cause if only sidecars keep the Pod running. Containers that the Job's template lacks count as sidecars.
std::optional<Cause> sidecar_cause(const Graph& graph, const Snapshot& cluster, NodeId worker, const NamedPod& pod) {
  constexpr auto usual_stop = std::chrono::seconds{10};  // the work may have told its sidecar to stop
  const PodFacts& facts = *pod.facts;
  const auto* job = facts.owner ? std::get_if<WorkloadFacts>(cluster.facts_of(facts.owner->ref)) : nullptr;
  const auto is_sidecar = [job](const std::string& name) {
    return is_known_sidecar(name) ||
           (job != nullptr && !job->containers.empty() && !std::ranges::contains(job->containers, name));
  };
  const auto work = std::ranges::find_if_not(facts.ended_containers, is_sidecar);
  const bool only_sidecars_run =
      !facts.other_containers.empty() && std::ranges::all_of(facts.other_containers, is_sidecar);
  if (facts.is_terminating || work == facts.ended_containers.end() || !only_sidecars_run) return std::nullopt;
  const std::string where = graph.nodes[worker].ref == pod.ref ? "" : " in " + graph.label(pod.ref);
  return Cause{
      sidecar_reason,
      fmt::format("{} does not end: its container {} has ended{}, but the sidecar {} is still running",
                  graph.label(worker), kube::one_line(*work), where, kube::one_line(facts.other_containers.front())),
      {hint("Stop the sidecar, and the Pod ends. For the next run make it an init container with "
            "restartPolicy: Always")},
      /*normal_until=*/facts.work_ended ? *facts.work_ended + usual_stop : kube::WallTime{}};
}

std::optional<std::string> find_symptom(const PodFacts& pod) {
  if (pod.is_terminating) return "is terminating";
  if (pod.problem) return "does not run";
  if (pod.pending) return "is pending: it " + jobs::describe(*pod.pending);
  if (!pod.ended_containers.empty()) return "has a container that has ended";
  if (pod.phase == "Running" || pod.runs_container) return std::nullopt;
  return "is pending";
}

/// `pods` are the worker's Pods that have not ended, as far as kondctl has read more than their metadata.
void evaluate_pods(Graph& graph, const Snapshot& cluster, NodeId id, const std::vector<NamedPod>& pods) {
  Node& node = graph.nodes[id];
  auto& worker = node.as<WorkerNode>();
  for (const NamedPod& pod : pods) {
    if (!node.cause) node.cause = sidecar_cause(graph, cluster, id, pod);
    const auto symptom = find_symptom(*pod.facts);
    worker.is_seen_working = worker.is_seen_working || !symptom;
    if (!worker.log && (pod.facts->phase == "Running" || pod.facts->runs_container)) worker.log = pod.ref;
    if (worker.symptom.empty() && symptom)
      worker.symptom = (node.ref == pod.ref ? "it " : graph.label(pod.ref) + " ") + *symptom;
  }
  const auto* workload = std::get_if<WorkloadFacts>(cluster.facts_of(node.ref));
  // Live views read only the metadata of running Pods. The count of ready Pods in a Job's status must then suffice.
  const bool sees_pods = cluster.sees_whole_pods(node.ref.ns);
  if (!sees_pods && workload != nullptr && workload->has_ready_pod) worker.is_seen_working = true;
  if (sees_pods && pods.empty() && node.is_running()) worker.symptom = "it has no Pod";
  if (worker.is_seen_working) worker.symptom.clear();
  const bool is_job = workload != nullptr && workload->job.type->is_batch_job();
  if (is_job && (worker.log || worker.is_seen_working)) worker.log = node.ref;
  if (!sees_pods && node.ref.type == pod_type && node.is_running()) worker.log = node.ref;
}

bool awaits_first_container(const NamedPod& pod) {
  const PodFacts& facts = *pod.facts;
  return facts.pending && facts.pending->kind != jobs::PendingCause::Kind::gated && !facts.opened;
}

/// Returns advice about the pending timeout of a running workload of which no container has started. If a Job has the
/// annotation, but an earlier Pod has turned the timeout off, the advice says so. Returns nothing for all other
/// workloads that no pending timeout can fail.
std::optional<Fix> pending_timeout_fix(const WorkloadFacts& facts, const ObjectRef& ref) {
  const jobs::Workload& job = facts.job;
  if (jobs::exemption_from_timeout(job, facts.gates_its_pods)) return std::nullopt;
  const auto timeout = jobs::wait_options_of(job).options.pending_timeout;
  if (timeout == jobs::no_pending_timeout) return std::nullopt;
  if (timeout && job.has_progress && !job.is_failing)
    return hint(
        "The Job's pending-timeout no longer applies, because the Job has had a ready, succeeded or failed Pod. A Pod "
        "that was deleted counts as failed");
  if (!jobs::is_job_without_progress(job)) return std::nullopt;
  if (timeout)
    return hint(fmt::format("Konductor fails the Job if no container starts within its pending-timeout of {}",
                            kube::to_string(*timeout)));
  const std::string usual = kube::to_string(jobs::pending_warning_after);
  return disruptive_fix(
      ref,
      fmt::format("Or let the Job fail if no container starts within {} of its start. Put this into its manifest too",
                  usual),
      fmt::format("{} {}={}", kubectl_command("annotate", ref), jobs::pending_timeout_annotation, usual));
}

/// The Job controller says in an Event why the API server refuses its Pods.
void set_refusal_cause(Graph& graph, NodeId id, const WorkloadFacts& facts, const RefusalFacts& refusal) {
  Node& node = graph.nodes[id];
  const bool lacks_account = kube::lacks_service_account(refusal.message, facts.service_account);
  const ObjectRef account{"serviceaccount", node.ref.ns, facts.service_account};
  Fix fix;
  if (lacks_account) {
    fix = safe_fix("If that name is correct, create the service account", kubectl_command("create", account));
  } else {
    fix = how_to_admit_pods(node.ref, refusal.message);
  }
  node.cause = Cause{core::no_pod_reason,
                     fmt::format("{} has started, but has no Pod{}", graph.label(id), after_colon(refusal.message)),
                     {std::move(fix)}};
}

/// Kubernetes waits up to six minutes before it replaces a failed Pod, and the Job keeps its claims meanwhile.
void find_holders_in_back_off(Graph& graph, const Snapshot& cluster) {
  for (const Link& held : graph.links) {
    Node& node = graph.nodes[held.to];
    if (!held.is<HoldLink>() || node.cause || !node.is_running() || node.as<WorkerNode>().is_seen_working) continue;
    const auto* facts = std::get_if<WorkloadFacts>(cluster.facts_of(node.ref));
    if (facts == nullptr || facts->failures_before_retry <= 0) continue;
    const std::int64_t failed = facts->failures_before_retry;
    std::string message = fmt::format("{} is in its back-off: {} of its Pods {} failed, and no Pod runs",
                                      graph.label(held.to), failed, failed == 1 ? "has" : "have");
    if (facts->backoff_limit) message += fmt::format(". Its backoffLimit is {}", *facts->backoff_limit);
    node.state = "is in its back-off";
    node.cause =
        Cause{holder_back_off_reason, std::move(message), {log_hint(node.ref, "Read the log of a failed Pod")}};
  }
}

/// A Job with spec.managedBy may run its Pods in another cluster, so only the Job's status shows them.
void evaluate_managed_by(Graph& graph, const Snapshot& cluster) {
  constexpr auto usual_dispatch = std::chrono::minutes{1};
  for (Link& held : graph.links) {
    Node& node = graph.nodes[held.to];
    if (!held.is<HoldLink>() || !node.is<WorkerNode>() || node.presence != Node::Presence::exists) continue;
    auto& worker = node.as<WorkerNode>();
    const auto* facts = std::get_if<WorkloadFacts>(cluster.facts_of(node.ref));
    if (facts == nullptr || facts->job.manager.empty()) continue;
    const std::string manager = kube::one_line(facts->job.manager) + " (spec.managedBy)";
    if (node.is_running() && facts->job.has_remote_pods) {
      worker.is_seen_working = worker.is_seen_working || facts->has_ready_pod;
      worker.symptom = worker.is_seen_working ? "" : fmt::format("its controller {} reports no ready Pod", manager);
    } else if (node.is_running() || facts->job.has_remote_pods) {  // started without Pods, or stopped with Pods
      const char* awaited = node.is_running() ? "a Pod" : "that its Pods have ended";
      held.cause =
          Cause{awaits_controller_reason,
                fmt::format("{} keeps {}, and waits until its controller {} reports {}", graph.label(held.to),
                            graph.subject(held.from), manager, awaited),
                {hint("Check that this controller is running"),
                 deletion_fix(node.ref, "Deleting the Job frees its claims at once, also if its Pods still run")}};
      if (node.is_running()) held.cause->normal_until = held.since.value_or(cluster.now) + usual_dispatch;
    }
  }
}

}  // namespace

void evaluate_progress(Graph& graph, const Snapshot& cluster) {
  std::unordered_map<NodeId, std::vector<NamedPod>> pods;
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& facts) {
    if (facts.has_ended()) return;
    const ObjectRef pod{pod_type, name.ns, name.name};
    std::vector<ObjectRef> workers = cluster.owners_above(pod);
    workers.push_back(pod);
    for (const ObjectRef& worker : workers)
      if (const auto id = graph.find(worker)) pods[*id].push_back({pod, &facts});
  });
  const auto refusals = cluster.newest_refusals(Source::Content::refusals);
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    if (!node.is<WorkerNode>() || node.presence != Node::Presence::exists) continue;
    const auto* workload = std::get_if<WorkloadFacts>(cluster.facts_of(node.ref));
    if (workload != nullptr && !node.is_running()) continue;
    if (workload != nullptr && workload->lacks_pod_since && !workload->job.is_failing &&
        refusals.contains(workload->job.uid))
      set_refusal_cause(graph, id, *workload, *refusals.at(workload->job.uid));
    evaluate_pods(graph, cluster, id, pods[id]);
    // This is also true for a workload without Pods.
    if (workload != nullptr && std::ranges::all_of(pods[id], awaits_first_container))
      graph.nodes[id].as<WorkerNode>().timeout_fix = pending_timeout_fix(*workload, node.ref);
  }
  find_holders_in_back_off(graph, cluster);
  evaluate_managed_by(graph, cluster);
}

/// No advice may end a holder whose outcome its kind awaits, nor the owners or the Pods of that holder.
void find_work_that_must_finish(Graph& graph, const Snapshot& cluster) {
  std::unordered_map<std::string, NodeId> holders;  // by id_of(), and by each result of creators_of()
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& held = graph.links[id];
    if (!held.is<HoldLink>() || !graph.nodes[held.from].kind()->holders_report) continue;
    const ObjectRef& holder = graph.nodes[held.to].ref;
    holders.emplace(id_of(holder), held.from);
    graph.must_finish.emplace(id_of(holder), held.from);
    for (const ObjectRef& owner : cluster.owners_above(holder)) graph.must_finish.emplace(id_of(owner), held.from);
    if (const auto* record = cluster.claim_at(graph, id); record != nullptr && record->workload)
      holders.emplace(*record->workload->uid, held.from);
  }
  if (holders.empty()) return;
  for (const Node& node : graph.nodes) {
    if (!node.is<WorkerNode>()) continue;
    const PodFacts* pod = cluster.pod_at(node);
    std::vector<std::string> above = pod != nullptr ? pod->orphan_of : std::vector<std::string>{};
    for (const ObjectRef& owner : cluster.owners_above(node.ref)) above.push_back(id_of(owner));
    for (const std::string& owner_id : above)
      if (holders.contains(owner_id)) graph.must_finish.emplace(id_of(node.ref), holders.at(owner_id));
  }
}

}  // namespace konductor::kondctl
