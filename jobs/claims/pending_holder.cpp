#include "jobs/claims/pending_holder.hpp"

#include "core/model/reasons.hpp"
#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

std::optional<kube::WallTime> time_in(std::string_view text) {
  const auto time = kube::parse_rfc3339(text);
  return time ? std::optional(*time) : std::nullopt;
}

/// Returns a sentence about the Pods of a Job, without its full stop.
std::string describe_pods(const PodSurvey& survey) {
  if (!survey.cause) return "The Job has no Pod, as when a quota is full. Its Events FailedCreate say why";
  return fmt::format("Its Pod {} {}", survey.pod_name, describe(*survey.cause));
}

}  // namespace

bool is_job_without_progress(const Workload& workload) {
  const bool waits_on_purpose = workload.has_suspend_value || !workload.manager.empty() || !workload.wants_pods;
  const bool is_ending = workload.is_over() || workload.is_failing;
  return workload.type->is_batch_job() && !waits_on_purpose && !is_ending && !workload.has_progress;
}

std::optional<kube::WallTime> pending_since(const Workload& workload, const Claims& claims) {
  if (workload.has_suspend_value || workload.is_over() || held_grant(claims) == nullptr) return std::nullopt;
  if (workload.type->is_pod()) return workload.pending ? time_in(workload.annotation(opened_annotation)) : std::nullopt;
  if (!is_job_without_progress(workload) || !workload.running_since) return std::nullopt;
  // The Job's status has whole seconds, so round up. Its time can also be that of a previous run, if the Job controller
  // has missed the suspension in between. No run begins before its grants.
  kube::WallTime since = *workload.running_since + std::chrono::seconds{1};
  for (const ManagedClaim& managed : claims)
    since = std::max(since, kube::WallTime{kube::Duration{managed.claim.status.granted_time}});
  return since;
}

std::optional<std::string> exemption_from_timeout(const Workload& workload, bool had_gated_pod) {
  if (!workload.type->is_batch_job()) return "it applies only to batch/v1 Jobs";
  if (workload.is_managed_by_kueue()) return "Kueue starts this Job. Use Kueue's waitForPodsReady";
  if (!workload.manager.empty()) return "another controller runs this Job (spec.managedBy)";
  if (workload.has_gated_template || had_gated_pod) return "the Job's Pods wait behind scheduling gates";
  return std::nullopt;
}

void PodSurvey::add(const nlohmann::json& pod) {
  auto pending = pending_cause_of(pod);
  has_started_pod = has_started_pod || !pending;
  has_gated_pod = has_gated_pod || (pending && pending->kind == PendingCause::Kind::gated);
  last_opened = std::max(last_opened, time_in(kube::annotation_at(pod, opened_annotation)));
  const kube::WallTime created = time_in(kube::text_at(pod, "metadata.creationTimestamp")).value_or(kube::WallTime{});
  first_created = std::min(first_created.value_or(created), created);
  const bool says_more = pending && (!cause || (cause->reason.empty() && !pending->reason.empty()));
  if (!says_more) return;
  pod_name = kube::text_at(pod, "metadata.name");
  cause = std::move(pending);
}

PodSurvey with_pods(PodSurvey survey, const nlohmann::json& page) {
  const auto* items = kube::find_field(page, "items");
  if (items == nullptr || !items->is_array()) {
    survey.has_started_pod = true;
    return survey;
  }
  for (const auto& pod : *items) survey.add(pod);
  return survey;
}

kube::WallTime pending_deadline(kube::WallTime since, kube::Duration time,
                                std::optional<kube::WallTime> first_pod_created) {
  const kube::WallTime deadline = since + time;
  // An empty optional is less than any time, so a Job without a Pod keeps the deadline.
  return first_pod_created > deadline ? *first_pod_created + time : deadline;
}

std::string pending_reason(const std::optional<PendingCause>& cause) {
  if (!cause) return core::no_pod_reason;
  if (!cause->reason.empty()) return cause->reason;
  return cause->kind == PendingCause::Kind::unscheduled ? not_scheduled_reason : container_creating_reason;
}

core::PlanEvent not_started_event(const Workload& workload, const Claims& claims, const PodSurvey& survey) {
  // The workload is a pending holder, so it has a held grant.
  const std::string held = primitive_of(*held_grant(claims));
  const std::string waited = kube::to_string(pending_warning_after);
  if (workload.type->is_pod())
    return {/*warning=*/true, holder_not_started,
            fmt::format("the Pod holds {}, but no container has started after {}. The Pod {}. Fix that, or delete the "
                        "Pod to release its claims",
                        held, waited, describe(survey.cause.value_or(PendingCause{})))};
  return {/*warning=*/true, holder_not_started,
          fmt::format("the Job holds {}, but no container has started after {}. {}. Fix that, or delete the Job to "
                      "release its claims",
                      held, waited, describe_pods(survey))};
}

core::PlanEvent pending_timeout_event(kube::Duration timeout, const PodSurvey& survey) {
  return {/*warning=*/true, pending_timed_out,
          fmt::format("no container of the Job started within its pending timeout of {}. {}. Fix that and create the "
                      "Job again, or give it more time with the annotation {}",
                      kube::to_string(timeout), describe_pods(survey), pending_timeout_annotation)};
}

}  // namespace konductor::jobs
