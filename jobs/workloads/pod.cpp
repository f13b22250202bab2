#include "jobs/workloads/pod.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace konductor::jobs {
namespace {

/// Reads the gang-scheduling group of kube-scheduler, Coscheduling, Kueue, LeaderWorkerSet, YuniKorn or Volcano.
std::string pod_group_of(const nlohmann::json& object, const Workload& pod) {
  for (const char* path : {"spec.schedulingGroup.podGroupName", "spec.workloadRef.podGroup"})
    if (const std::string& name = kube::text_at(object, path); !name.empty()) return name;
  for (const char* key : {"scheduling.x-k8s.io/pod-group", "kueue.x-k8s.io/pod-group-name"})
    if (const auto label = pod.labels.find(key); label != pod.labels.end()) return label->second;
  const std::string lws_prefix = "leaderworkerset.sigs.k8s.io/";
  const auto& set_name = kube::label_at(object, lws_prefix + "name");
  if (!set_name.empty() && pod.annotation(lws_prefix + "size") != "1")
    return set_name + "-" + kube::label_at(object, lws_prefix + "group-index");
  if (const auto name = pod.annotation("yunikorn.apache.org/task-group-name"); !name.empty()) return std::string(name);
  // Volcano makes a group "podgroup-UID" for each ordinary Pod, which by default needs only one member.
  const auto name = pod.annotation("scheduling.k8s.io/group-name");
  return name.starts_with("podgroup-") ? "" : std::string(name);
}

/// The restart policy covers the controllers of Kubernetes and those of other projects alike.
std::string replicating_controller_of(const nlohmann::json& pod) {
  const auto* owners = kube::find_path(pod, "metadata.ownerReferences");
  if (owners == nullptr || kube::text_at(pod, "spec.restartPolicy") != "Always") return {};
  for (const auto& owner : *owners)
    if (kube::boolean_at(owner, "controller").value_or(false))
      return kube::text_at(owner, "kind") + " " + kube::text_at(owner, "name");
  return {};
}

}  // namespace

const WorkloadType& pod_type() {
  static const WorkloadType type = [] {
    WorkloadType pod;
    pod.kind = "Pod";
    pod.singular = "pod";
    pod.resource = {"", "v1", "pods"};
    pod.started_by_kueue = false;  // Kueue has a scheduling gate of its own
    return pod;
  }();
  return type;
}

std::optional<GateName> parse_gate_name(std::string_view gate) {
  const auto at = gate.find(prefix);
  if (at == std::string_view::npos || (at > 0 && gate[at - 1] != '.')) return std::nullopt;
  return GateName{gate.substr(0, at > 0 ? at - 1 : 0), gate.substr(at + std::string_view(prefix).size())};
}

std::vector<std::string> other_gates(const Workload& pod) {
  auto others = pod.scheduling_gates;
  std::erase_if(others, [](const std::string& gate) { return parse_gate_name(gate).has_value(); });
  return others;
}

std::vector<std::string> uids_to_hold(const Workload& pod) {
  std::vector<std::string> uids;
  for (const std::string& mark : split_list(pod.annotation(started_annotation))) {
    const bool is_held_to_end =
        mark.starts_with(imposed_mark) || (mark.starts_with(held_mark) && !pod.has_annotation(until_annotation));
    if (is_held_to_end) uids.push_back(mark.substr(mark.find('-') + 1));
  }
  return uids;
}

bool has_skipped_rule(const Workload& pod) {
  const auto is_of_rule = [](const auto& annotation) { return rule_in(annotation.first).has_value(); };
  return !pod.suspended && !pod.has_annotation(opened_annotation) && std::ranges::any_of(pod.annotations, is_of_rule);
}

void read_pod_state(const nlohmann::json& object, Workload& pod) {
  // The first default type is the batch/v1 Job, and its uid_label is on each Pod of a Job.
  pod.is_of_job = pod.labels.contains(default_types().front().pods.uid_label);
  if (const auto* gates = kube::find_path(object, "spec.schedulingGates"))
    for (const auto& gate : *gates) pod.scheduling_gates.push_back(kube::text_at(gate, "name"));
  pod.has_suspend_value =
      std::ranges::any_of(pod.scheduling_gates, [](const auto& gate) { return parse_gate_name(gate).has_value(); });
  pod.suspended = pod.has_suspend_value;
  // This reads labels and annotations of other controllers, so it must come before they are dropped.
  if (pod.suspended) pod.pod_group = pod_group_of(object, pod);
  if (pod.suspended) pod.replica_of = replicating_controller_of(object);
  std::erase_if(pod.labels,
                [](const auto& entry) { return !entry.first.starts_with(prefix) && entry.first != pod_gate_label; });
  std::erase_if(pod.annotations,
                [](const auto& entry) { return !entry.first.starts_with(prefix) && !rule_in(entry.first); });
  // parse_workload() has set `deleting` from the metadata, but for a workload it must mean that no more work runs. A
  // deleted Pod without a node never runs. A deleted Pod on a node works until it has ended.
  pod.deleting = pod.deleting && kube::text_at(object, "spec.nodeName").empty();
  const std::string& phase = kube::text_at(object, "status.phase");
  pod.succeeded = phase == "Succeeded";
  pod.finished = pod.succeeded || phase == "Failed";
  if (!pod.suspended && pod.has_annotation(opened_annotation)) pod.pending = pending_cause_of(object);
  const auto* ready = kube::condition_of(object, "Ready");
  pod.is_ready = ready != nullptr && kube::text_at(*ready, "status") == "True";
}

}  // namespace konductor::jobs
