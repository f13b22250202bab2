#include "jobs/workloads/workload.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr std::int64_t max_units = 2147483647;  // a claim stores its units in 32 bits

bool has_condition(const json& object, std::string_view type) {
  const json* condition = kube::condition_of(object, type);
  return condition != nullptr && kube::text_at(*condition, "status") == "True";
}

bool matches_any(const json& object, const std::vector<MatchRule>& rules) {
  return std::ranges::any_of(rules, [&object](const MatchRule& rule) { return matches(object, rule); });
}

kube::WallTime time_or(std::string_view text, kube::WallTime otherwise) {
  const auto time = text.empty() ? Result<kube::WallTime>(otherwise) : kube::parse_rfc3339(text);
  return time ? *time : otherwise;
}

std::int64_t pods_at_once(const json& object, const WorkloadType::Count& count) {
  const auto product = [&count](const json& group) {
    std::int64_t pods = 1;
    for (const auto& path : count.product) {
      const auto factor = std::clamp<std::int64_t>(kube::integer_at(group, path).value_or(1), 0, max_units);
      pods = std::min(pods * factor, max_units);
    }
    return pods;
  };
  if (count.each.empty()) return product(object);
  const json* groups = kube::find_path(object, count.each);
  if (groups == nullptr) return 1;
  std::int64_t pods = 0;
  for (const auto& group : *groups) pods = std::min(pods + product(group), max_units);
  return pods;
}

/// The workload's labels and annotations must be set already.
void read_state(const json& object, Workload& workload) {
  const auto& type = *workload.type;
  const auto& hold = type.hold;
  workload.has_suspend_value = has_value(object, hold.path, hold.value);
  workload.is_running = workload.annotation(running_annotation) == workload.uid;
  workload.suspended = workload.has_suspend_value && !workload.is_running;
  const auto hold_is = [&](const FieldValue& value) { return has_value(object, hold.path, value); };
  workload.is_cancelled =
      type.can_be_cancelled() && (hold_is(hold.cancel) || std::ranges::any_of(hold.graceful.values, hold_is));
  workload.is_failing = type.is_batch_job() && has_condition(object, failing_condition);
  workload.finished = matches_any(object, type.finished) || (workload.suspended && workload.is_failing);
  workload.succeeded = matches_any(object, type.succeeded) && !matches_any(object, type.failed);
  const auto& not_submitting = type.pods.not_submitting;
  workload.may_be_submitting = !workload.finished && !not_submitting.empty() && !matches_any(object, not_submitting);
  const auto unmet = std::ranges::find_if(type.required, [&](const auto& rule) { return !matches(object, rule); });
  if (unmet != type.required.end()) workload.unmet = &*unmet;
}

bool counts_started_pod(const json& job) {
  for (const char* count : {"status.ready", "status.succeeded", "status.failed"})
    if (kube::integer_at(job, count) > 0) return true;
  // The Job controller lists a finished Pod here before it counts that Pod.
  for (const char* list : {"status.uncountedTerminatedPods.succeeded", "status.uncountedTerminatedPods.failed"})
    if (const json* pods = kube::find_path(job, list); pods != nullptr && !pods->empty()) return true;
  return false;
}

/// The Job controller sets status.startTime again when a Job is resumed, and turns its condition Suspended to False.
std::optional<kube::WallTime> last_start_of(const json& job) {
  const std::string& text = kube::text_at(job, "status.startTime");
  if (text.empty() || has_condition(job, "Suspended")) return std::nullopt;
  const auto started = kube::parse_rfc3339(text);
  if (!started) return std::nullopt;
  const json* suspension = kube::condition_of(job, "Suspended");
  if (suspension == nullptr) return *started;
  return std::max(*started, time_or(kube::text_at(*suspension, "lastTransitionTime"), *started));
}

void read_batch_job(const json& object, Workload& job) {
  job.has_progress = counts_started_pod(object);
  job.running_since = last_start_of(object);
  const json* gates = kube::find_path(object, "spec.template.spec.schedulingGates");
  job.has_gated_template = gates != nullptr && !gates->empty();
  job.replaces_terminating = kube::text_at(object, "spec.podReplacementPolicy") == "TerminatingOrFailed";
  job.was_started = !kube::text_at(object, "status.startTime").empty();
  // A Job runs no more Pods at once than it has completions.
  job.pods = std::clamp<std::int64_t>(kube::integer_at(object, "spec.completions").value_or(job.pods), 0, job.pods);
  job.wants_pods = job.pods != 0;
  job.has_manual_selector = kube::boolean_at(object, "spec.manualSelector").value_or(false);
  for (const char* type : {"Complete", failing_condition})
    if (has_condition(object, type)) job.end_reason = kube::text_at(*kube::condition_of(object, type), "reason");
  const std::string& manager = kube::text_at(object, "spec.managedBy");
  if (manager.empty() || manager == "kubernetes.io/job-controller") return;
  job.manager = manager;
  job.has_remote_pods =
      kube::integer_at(object, "status.active") > 0 || kube::integer_at(object, "status.terminating") > 0;
}

}  // namespace

bool Workload::is_managed_by_kueue() const {
  return type->started_by_kueue && labels.contains(queue_label);
}

bool Workload::blocks_kueue_admission() const {
  return std::ranges::contains(split_list(annotation(admission_annotation)), admission_name);
}

bool Workload::is_child() const {
  return std::ranges::any_of(type->skip_if_label, [this](const std::string& key) { return labels.contains(key); });
}

bool Workload::must_suspend_again() const {
  if (deleting) return false;
  // A user has paused the workload, and asked it to give up its claims. Kueue would resume such a workload at once.
  if (is_running && has_suspend_value && has_annotation(stop_annotation) && !is_managed_by_kueue()) return true;
  if (!finished || !type->can_restart) return false;
  // Kueue or a parent workload controls the suspension of the excluded workloads.
  const bool is_still_resumed =
      !has_suspend_value && !is_managed_by_kueue() && !is_child() && has_annotation(started_annotation);
  return is_running || is_still_resumed;
}

bool Workload::runs_until_closing() const {
  // A failing Job is losing its Pods anyway.
  return type->is_batch_job() && has_annotation(on_close_annotation) && !has_suspend_value && !is_over() && !is_failing;
}

bool Workload::has_stop_of_closing() const {
  return type->is_batch_job() && !is_over() && annotation(stop_annotation) == stop_of_closing;
}

StringMap annotations_of(const json& object) {
  StringMap texts;
  const json* all = kube::find_path(object, "metadata.annotations");
  if (all == nullptr || !all->is_object()) return texts;
  for (const auto& [key, value] : all->items())
    if (value.is_string()) texts.emplace(key, value.get<std::string>());
  return texts;
}

Result<Workload> parse_workload(const json& object, const WorkloadType& type) {
  auto meta = kube::parse_meta(object);
  if (!meta) return std::unexpected(meta.error());
  Workload workload;
  workload.type = &type;
  workload.name = meta->key();
  workload.uid = meta->uid;
  workload.resource_version = meta->resource_version;
  workload.rv = kube::parse_resource_version(meta->resource_version).value_or(0);
  workload.created = meta->creation.time_since_epoch().count();
  if (type.new_spec_is_new_run) workload.spec_changes = std::max<std::int64_t>(meta->generation - 1, 0);
  workload.deleting = meta->deleting;
  workload.labels = std::move(meta->labels);
  workload.annotations = annotations_of(object);
  if (type.is_pod())
    read_pod_state(object, workload);
  else
    read_state(object, workload);
  workload.pods = pods_at_once(object, type.pods.count);
  if (type.is_batch_job()) read_batch_job(object, workload);
  workload.scheduled = time_or(workload.annotation("batch.kubernetes.io/cronjob-scheduled-timestamp"), meta->creation);
  const json* suspension = kube::condition_of(object, "Suspended");
  if (suspension == nullptr)
    workload.suspended_since = meta->creation;
  else if (has_condition(object, "Suspended"))
    workload.suspended_since = time_or(kube::text_at(*suspension, "lastTransitionTime"), meta->creation);
  trim(workload);
  return workload;
}

}  // namespace konductor::jobs
