#include "jobs/controller/workload_patches.hpp"

#include "jobs/claims/demand.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <limits>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

void add_to_list(std::string& list, const std::string& item) {
  if (!list.empty()) list += ',';
  list += item;
}

kube::Request patch_workload(const Workload& workload, json patch, std::string_view subresource = {}) {
  patch["metadata"]["uid"] = workload.uid;
  if (!workload.resource_version.empty()) patch["metadata"]["resourceVersion"] = workload.resource_version;
  return kube::merge_patch(workload.type->resource, workload.name, patch, subresource);
}

json resume_patch(const Workload& workload) {
  json patch = workload.is_managed_by_kueue() ? json::object() : hold_patch(*workload.type, workload.type->hold.start);
  json& annotations = patch["metadata"]["annotations"];
  if (workload.is_managed_by_kueue() || !workload.type->hold.ends_pods) annotations[running_annotation] = workload.uid;
  if (workload.has_annotation(used_timeout_annotation)) annotations[used_timeout_annotation] = nullptr;
  // The workloads that this workload creates inherit the label, so that their Pods can be found when it ends.
  if (workload.type->pods.nested) patch["metadata"]["labels"][run_label] = workload.uid;
  // Remove our name even if Kueue does not start this workload: its Pods may inherit the annotation.
  if (!workload.blocks_kueue_admission()) return patch;
  auto others = split_list(workload.annotation(admission_annotation));
  std::erase(others, admission_name);
  annotations[admission_annotation] = others.empty() ? json() : json(fmt::to_string(fmt::join(others, ",")));
  return patch;
}

kube::Request end_job(const Workload& job, std::initializer_list<const char*> types, const core::PlanEvent& why,
                      const std::string& time, json status) {
  for (const char* type : types)
    status["conditions"].push_back({{"type", type},
                                    {"status", "True"},
                                    {"reason", why.reason},
                                    {"message", why.message},
                                    {"lastProbeTime", time},
                                    {"lastTransitionTime", time}});
  // The API server refuses a finished Job that has no startTime.
  if (!job.was_started) status["startTime"] = time;
  auto request = patch_workload(job, {{"status", std::move(status)}}, "status");
  // A strategic merge patch merges conditions by their type, whereas a merge patch would replace the list.
  request.content_type = "application/strategic-merge-patch+json";
  return request;
}

/// A gated Pod holds nothing, so its marks of held claims are of another Pod, as in a copy from a backup, or of a start
/// that admission has undone.
std::string without_held_marks(std::string_view started) {
  auto marks = split_list(started);
  std::erase_if(marks, [](const auto& mark) { return mark.starts_with(held_mark) || mark.starts_with(imposed_mark); });
  return fmt::to_string(fmt::join(marks, ","));
}

json start_annotations(const Workload& workload, const Claims& claims) {
  std::string started(workload.annotation(started_annotation));
  if (workload.type->is_pod()) started = without_held_marks(started);
  for (const auto& managed : claims) {
    add_to_list(started, managed.claim.metadata.uid);
    const bool ends_when_ready =
        managed.imposed ? managed.imposed->holds_until_ready : workload.has_annotation(until_annotation);
    const bool is_held_to_end = !ends_when_ready && managed.holds() && !managed.kind->consumes();
    if (workload.type->is_pod() && is_held_to_end)
      add_to_list(started, (managed.imposed ? imposed_mark : held_mark) + managed.claim.metadata.uid);
  }
  // The annotation must change at each start: that is how the admission policy recognizes a start by Konductor.
  if (claims.empty()) add_to_list(started, "at-" + workload.resource_version);
  return {{started_annotation, started}, {waiting_annotation, nullptr}, {gave_back_annotation, nullptr}};
}

/// The new tokens are appended to `tokens`.
json grant_annotations(const Claims& claims, std::string tokens = {}) {
  json annotations = json::object();
  for (const auto& managed : claims) {
    if (!managed.holds()) continue;
    const auto& status = managed.claim.status;
    add_to_list(tokens, std::to_string(status.token));
    annotations[token_annotation] = tokens;
    if (!status.given.empty()) annotations[prefix + managed.kind->given_word] = status.given;
  }
  return annotations;
}

kube::Request open_gates(const Workload& pod, const Claims& claims, kube::WallTime now) {
  json patch;
  // The patch replaces the list with the gates of other controllers. Without such gates it is null, and removes the
  // list.
  json& remaining = patch["spec"]["schedulingGates"];
  for (const std::string& gate : other_gates(pod)) remaining.push_back({{"name", gate}});
  json& annotations = patch["metadata"]["annotations"];
  annotations = start_annotations(pod, claims);
  annotations[opened_annotation] = kube::to_rfc3339_micro(now);
  // The Pod of a Job may have inherited the tokens of the Job's grants. Those tokens stay, and come first.
  std::string job_tokens(pod.is_of_job ? pod.annotation(token_annotation) : "");
  annotations.update(grant_annotations(claims, std::move(job_tokens)));
  return patch_workload(pod, std::move(patch));
}

}  // namespace

kube::Request resume_workload(const Workload& workload, const Claims& claims, const WaitOptions& options) {
  json patch = resume_patch(workload);
  patch["metadata"]["annotations"].update(start_annotations(workload, claims));
  json for_pods = grant_annotations(claims);
  if (!workload.type->is_batch_job() || for_pods.empty()) return patch_workload(workload, std::move(patch));
  // The Pod template of a Job that was started before is immutable. And at an eviction, Kueue restores the template
  // that it saw first. So in both cases the template cannot carry the current tokens.
  if (workload.was_started || workload.is_managed_by_kueue()) for_pods.erase(token_annotation);
  if (!for_pods.empty()) patch["spec"]["template"]["metadata"]["annotations"] = std::move(for_pods);
  // By default the Job controller replaces a Pod that is still terminating, and both would work under one claim.
  if (!options.keeps_replacement_policy) patch["spec"]["podReplacementPolicy"] = "Failed";
  return patch_workload(workload, std::move(patch));
}

kube::Request start_workload(const Workload& workload, const Claims& claims, const WaitOptions& options,
                             kube::WallTime now) {
  return workload.type->is_pod() ? open_gates(workload, claims, now) : resume_workload(workload, claims, options);
}

kube::Request dry_run_of_start(Workload workload, const Requirements& requirements, kube::WallTime now) {
  // The made-up claims have no granted value, because an admission policy may accept only real values.
  Claims claims;
  for (const Requirement& requirement : requirements.all) {
    if (requirement.kind->mode == core::Mode::observed) continue;
    ManagedClaim& managed = claims.emplace_back();
    managed.kind = requirement.kind;
    managed.imposed = requirement.imposed;
    managed.claim.metadata.uid = "00000000-0000-0000-0000-000000000000";
    managed.claim.status.token = std::numeric_limits<std::int64_t>::max();
    if (requirement.kind->mode == core::Mode::granted) managed.claim.status.phase = core::Phase::granted;
  }
  workload.resource_version.clear();
  auto request = start_workload(workload, claims, requirements.options, now);
  request.target += "?dryRun=All";
  return request;
}

std::optional<std::string> undone_part_of_start(const Workload& workload, const json& written) {
  const auto put_back = [&workload](const std::string& what) {
    return fmt::format(
        "a mutating webhook or policy puts {} back when Konductor starts the {}. Let it change a {} only "
        "at its creation (CREATE), and not at each update",
        what, workload.type->kind, workload.type->kind);
  };
  if (workload.type->is_pod()) {
    const json* gates = kube::find_path(written, "spec.schedulingGates");
    if (gates == nullptr) return std::nullopt;
    for (const json& gate : *gates)
      if (const std::string& name = kube::text_at(gate, "name"); parse_gate_name(name))
        return put_back("the scheduling gate " + kube::one_line(name));
    return std::nullopt;
  }
  const WorkloadType::Hold& hold = workload.type->hold;
  if (!workload.is_managed_by_kueue() && has_value(written, hold.path, hold.value))
    return put_back(fmt::format("{}: {}", hold.path, to_string(hold.value)));
  const auto admission_gates = split_list(kube::annotation_at(written, admission_annotation));
  if (workload.is_managed_by_kueue() && std::ranges::contains(admission_gates, admission_name))
    return put_back(fmt::format("{} in the annotation {}", admission_name, admission_annotation));
  return std::nullopt;
}

kube::Request suspend_workload(const Workload& workload) {
  json patch = workload.is_managed_by_kueue() ? json::object() : hold_patch(*workload.type, workload.type->hold.value);
  patch["metadata"]["annotations"][running_annotation] = nullptr;
  return patch_workload(workload, std::move(patch));
}

kube::Request stop_at_closing(const Workload& job) {
  json patch = hold_patch(*job.type, job.type->hold.value);
  if (!job.has_annotation(stop_annotation)) patch["metadata"]["annotations"][stop_annotation] = stop_of_closing;
  return patch_workload(job, std::move(patch));
}

kube::Request mark_claim_spent(const Workload& workload, const ManagedClaim& claim, bool gave_back) {
  std::string started(workload.annotation(started_annotation));
  add_to_list(started, claim.claim.metadata.uid);
  if (claim.kind->reports_unused_grants && workload.suspended)
    add_to_list(started, unused_mark + claim.claim.metadata.uid);
  json annotations = {{started_annotation, started}};
  if (gave_back) annotations[gave_back_annotation] = std::to_string(times_given_back(workload) + 1);
  return patch_workload(workload, {{"metadata", {{"annotations", std::move(annotations)}}}});
}

kube::Request fail_workload(const Workload& workload, const core::PlanEvent& why, kube::WallTime now) {
  if (!workload.type->is_batch_job())
    return patch_workload(workload, hold_patch(*workload.type, workload.type->hold.cancel));
  const std::string time = kube::to_rfc3339(now);
  // Kubernetes' Job controller adds Failed by itself. Another manager may never look at a suspended Job.
  if (!workload.manager.empty() && workload.suspended && !workload.has_remote_pods)
    return end_job(workload, {failing_condition, "Failed"}, why, time, json::object());
  return end_job(workload, {failing_condition}, why, time, json::object());
}

kube::Request complete_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now) {
  const std::string time = kube::to_rfc3339(now);
  return end_job(job, {"SuccessCriteriaMet", "Complete"}, why, time, {{"completionTime", time}});
}

kube::Request set_annotation(const Workload& workload, const char* key, const std::string& text) {
  return patch_workload(workload, {{"metadata", {{"annotations", {{key, text.empty() ? json() : json(text)}}}}}});
}

}  // namespace konductor::jobs
