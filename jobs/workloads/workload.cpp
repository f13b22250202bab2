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

constexpr std::int64_t most_units = 2147483647;  // claims have 32 bits for them

bool has_condition(const json& object, std::string_view type) {
  const json* condition = kube::condition_of(object, type);
  return condition != nullptr && kube::text_at(*condition, "status") == "True";
}

bool shows_any(const json& object, const std::vector<Sign>& signs) {
  return std::ranges::any_of(signs, [&object](const Sign& sign) { return shows(object, sign); });
}

kube::WallTime time_or(std::string_view text, kube::WallTime otherwise) {
  const auto time = text.empty() ? Result<kube::WallTime>(otherwise) : kube::parse_rfc3339(text);
  return time ? *time : otherwise;
}

std::int64_t pods_at_once(const json& object, const WorkloadType::Count& count) {
  const auto product = [&count](const json& group) {
    std::int64_t pods = 1;
    for (const auto& path : count.product)
      pods = std::min(pods * std::clamp<std::int64_t>(kube::integer_at(group, path).value_or(1), 0, most_units),
                      most_units);
    return pods;
  };
  if (count.each.empty()) return product(object);
  const json* groups = kube::find_path(object, count.each);
  if (groups == nullptr) return 1;
  std::int64_t pods = 0;
  for (const auto& group : *groups) pods = std::min(pods + product(group), most_units);
  return pods;
}

/// Reads whether the Job waits, runs or has ended. Needs its labels and annotations.
void read_state(const json& object, Workload& job) {
  const auto& type = *job.type;
  const auto& hold = type.hold;
  job.is_held = has_value(object, hold.path, hold.value);
  job.is_running = job.annotation(running_annotation) == job.uid;
  job.suspended = job.is_held && !job.is_running;
  const auto has = [&](const FieldValue& value) { return has_value(object, hold.path, value); };
  job.is_cancelled = type.can_be_cancelled() && (has(hold.cancel) || std::ranges::any_of(hold.graceful.values, has));
  job.is_failing = type.is_batch_job() && has_condition(object, failing_condition);
  job.finished = shows_any(object, type.finished) || (job.suspended && job.is_failing);
  job.succeeded = shows_any(object, type.succeeded) && !shows_any(object, type.failed);
  const auto unmet = std::ranges::find_if(type.required, [&object](const Sign& sign) { return !shows(object, sign); });
  if (unmet != type.required.end()) job.unmet = &*unmet;
}

void read_batch_job(const json& object, Workload& job) {
  job.was_started = !kube::text_at(object, "status.startTime").empty();
  job.pods = std::clamp<std::int64_t>(kube::integer_at(object, "spec.completions").value_or(job.pods), 0, job.pods);
  job.wants_pods = job.pods != 0;
  job.own_selector = kube::boolean_at(object, "spec.manualSelector").value_or(false);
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
  return std::ranges::count(split_list(annotation(admission_annotation)), admission_name) > 0;
}

bool Workload::is_child() const {
  return std::ranges::any_of(type->skip_if_label, [this](const std::string& key) { return labels.contains(key); });
}

bool Workload::must_be_held_again() const {
  if (deleting) return false;
  // Kueue would resume a stopped Job at once.
  if (is_running && is_held && has_annotation(stop_annotation) && !is_managed_by_kueue()) return true;
  if (!finished || !type->can_restart) return false;
  return is_running || (!is_held && !is_managed_by_kueue() && !is_child() && has_annotation(started_annotation));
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
  if (!meta) return meta.error();
  Workload job;
  job.type = &type;
  job.name = meta->key();
  job.uid = meta->uid;
  job.resource_version = meta->resource_version;
  job.rv = kube::parse_resource_version(meta->resource_version).value_or(0);
  job.created = meta->creation.time_since_epoch().count();
  job.deleting = meta->deleting;
  job.labels = std::move(meta->labels);
  job.annotations = annotations_of(object);
  if (type.is_pod()) {
    read_pod_state(object, job);
  } else {
    read_state(object, job);
  }
  job.pods = pods_at_once(object, type.pods.count);
  if (type.is_batch_job()) read_batch_job(object, job);
  job.scheduled = time_or(job.annotation("batch.kubernetes.io/cronjob-scheduled-timestamp"), meta->creation);
  const json* suspension = kube::condition_of(object, "Suspended");
  if (suspension == nullptr) {
    job.suspended_since = meta->creation;
  } else if (has_condition(object, "Suspended")) {
    job.suspended_since = time_or(kube::text_at(*suspension, "lastTransitionTime"), meta->creation);
  }
  trim(job);
  return job;
}

}  // namespace konductor::jobs
