#include "jobs/controller/workload_patches.hpp"

#include "jobs/claims/demand.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <limits>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

void add_to_list(std::string& list, const std::string& item) {
  list += (list.empty() ? "" : ",") + item;
}

kube::Request patch_job(const Workload& job, json patch, std::string_view subresource = {}) {
  patch["metadata"]["uid"] = job.uid;
  if (!job.resource_version.empty()) patch["metadata"]["resourceVersion"] = job.resource_version;
  return kube::merge_patch(job.type->resource, job.name, patch, subresource);
}

json setting_hold(const Workload& job, const FieldValue& value) {
  json patch = json::object();
  kube::set_path(patch, job.type->hold.path, to_json(value));
  return patch;
}

/// Returns the patch that lets the Job run, or lets Kueue admit it.
json letting_go(const Workload& job) {
  json patch = job.is_managed_by_kueue() ? json::object() : setting_hold(job, job.type->hold.start);
  json& annotations = patch["metadata"]["annotations"];
  if (job.is_managed_by_kueue() || !job.type->hold.ends_pods) annotations[running_annotation] = job.uid;
  if (job.type->pods.nested) patch["metadata"]["labels"][run_label] = job.uid;
  // Also if Kueue does not start this Job: its Pods may inherit the annotation, and Kueue would never admit them.
  if (!job.blocks_kueue_admission()) return patch;
  auto others = split_list(job.annotation(admission_annotation));
  std::erase(others, admission_name);
  annotations[admission_annotation] = others.empty() ? json() : json(joined(others, ","));
  return patch;
}

/// Gives a suspended Job these conditions, and keeps its other ones.
kube::Request end_job(const Workload& job, std::initializer_list<const char*> types, const core::PlanEvent& why,
                      const std::string& time, json status) {
  for (const char* type : types) {
    status["conditions"].push_back({{"type", type},
                                    {"status", "True"},
                                    {"reason", why.reason},
                                    {"message", why.message},
                                    {"lastProbeTime", time},
                                    {"lastTransitionTime", time}});
  }
  // The API server refuses a finished Job that has no startTime.
  if (!job.was_started) status["startTime"] = time;
  auto request = patch_job(job, {{"status", std::move(status)}}, "status");
  request.content_type = "application/strategic-merge-patch+json";
  return request;
}

/// Returns the annotations of a workload that starts with these claims.
json start_marks(const Workload& job, const std::vector<KeptClaim>& claims) {
  std::string mark(job.annotation(started_annotation));
  const bool marks_held = job.type->is_pod() && !job.has_annotation(until_annotation);
  for (const auto& kept : claims) {
    add_to_list(mark, kept.claim.metadata.uid);
    if (marks_held && kept.holds() && !kept.kind->consumes()) add_to_list(mark, held_mark + kept.claim.metadata.uid);
  }
  // The mark differs at each start. The admission policy for Jobs tells by this who starts a Job.
  if (claims.empty()) add_to_list(mark, "at-" + job.resource_version);
  return {{started_annotation, mark}, {waiting_annotation, nullptr}, {gave_back_annotation, nullptr}};
}

/// Returns the annotations that tell a Pod of its grants. Their tokens follow `tokens`.
json grant_annotations(const std::vector<KeptClaim>& claims, std::string tokens = {}) {
  json annotations = json::object();
  for (const auto& kept : claims) {
    if (!kept.holds()) continue;
    const auto& status = kept.claim.status;
    add_to_list(tokens, std::to_string(status.token));
    annotations[token_annotation] = tokens;
    if (!status.given.empty()) annotations[prefix + kept.kind->given_word] = status.given;
  }
  return annotations;
}

kube::Request open_gates(const Workload& pod, const std::vector<KeptClaim>& claims, kube::WallTime now) {
  json patch;
  json& left = patch["spec"]["schedulingGates"];
  for (const std::string& gate : other_gates(pod)) left.push_back({{"name", gate}});
  json& annotations = patch["metadata"]["annotations"] = start_marks(pod, claims);
  annotations[opened_annotation] = kube::to_rfc3339_micro(now);
  annotations.update(grant_annotations(claims, std::string(pod.is_of_job ? pod.annotation(token_annotation) : "")));
  return patch_job(pod, std::move(patch));
}

}  // namespace

kube::Request start_job(const Workload& job, const std::vector<KeptClaim>& claims, const WaitOptions& options) {
  json patch = letting_go(job);
  patch["metadata"]["annotations"].update(start_marks(job, claims));
  json for_pods = grant_annotations(claims);
  if (!job.type->is_batch_job() || for_pods.empty()) return patch_job(job, std::move(patch));
  // At an eviction Kueue puts back the template that it saw first.
  if (job.was_started || job.is_managed_by_kueue()) for_pods.erase(token_annotation);
  if (!for_pods.empty()) patch["spec"]["template"]["metadata"]["annotations"] = std::move(for_pods);
  // By default the Job controller replaces a Pod that is still terminating, and both would work under one claim.
  if (!options.keeps_replacement_policy) patch["spec"]["podReplacementPolicy"] = "Failed";
  return patch_job(job, std::move(patch));
}

kube::Request start_workload(const Workload& job, const std::vector<KeptClaim>& claims, const WaitOptions& options,
                             kube::WallTime now) {
  return job.type->is_pod() ? open_gates(job, claims, now) : start_job(job, claims, options);
}

kube::Request dry_run_of_start(Workload job, const Requirements& needs, kube::WallTime now) {
  // The claims grant no value, because a policy may accept only real ones.
  std::vector<KeptClaim> claims;
  for (const Requirement& need : needs.all) {
    if (need.kind->mode == core::Mode::observed) continue;
    KeptClaim& kept = claims.emplace_back();
    kept.kind = need.kind;
    kept.claim.metadata.uid = "00000000-0000-0000-0000-000000000000";
    kept.claim.status.token = std::numeric_limits<std::int64_t>::max();
    if (need.kind->mode == core::Mode::granted) kept.claim.status.phase = core::Phase::granted;
  }
  job.resource_version.clear();
  auto request = start_workload(job, claims, needs.options, now);
  request.target += "?dryRun=All";
  return request;
}

kube::Request hold_job(const Workload& job) {
  json patch = job.is_managed_by_kueue() ? json::object() : setting_hold(job, job.type->hold.value);
  patch["metadata"]["annotations"][running_annotation] = nullptr;
  return patch_job(job, std::move(patch));
}

kube::Request spend_claim(const Workload& job, const KeptClaim& claim, bool counts) {
  std::string mark(job.annotation(started_annotation));
  add_to_list(mark, claim.claim.metadata.uid);
  if (claim.kind->reports_unused_grants && job.suspended) add_to_list(mark, unused_mark + claim.claim.metadata.uid);
  json annotations = {{started_annotation, mark}};
  if (counts) annotations[gave_back_annotation] = std::to_string(times_given_back(job) + 1);
  return patch_job(job, {{"metadata", {{"annotations", std::move(annotations)}}}});
}

kube::Request fail_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now) {
  if (!job.type->is_batch_job()) return patch_job(job, setting_hold(job, job.type->hold.cancel));
  const std::string time = kube::to_rfc3339(now);
  // Kubernetes' Job controller adds Failed by itself. A foreign manager may never look at a suspended Job.
  if (!job.manager.empty() && job.suspended && !job.has_remote_pods)
    return end_job(job, {failing_condition, "Failed"}, why, time, json::object());
  return end_job(job, {failing_condition}, why, time, json::object());
}

kube::Request complete_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now) {
  const std::string time = kube::to_rfc3339(now);
  return end_job(job, {"SuccessCriteriaMet", "Complete"}, why, time, {{"completionTime", time}});
}

kube::Request annotate_waiting(const Workload& job, const std::string& text) {
  return patch_job(job, {{"metadata", {{"annotations", {{waiting_annotation, text.empty() ? json() : json(text)}}}}}});
}

}  // namespace konductor::jobs
