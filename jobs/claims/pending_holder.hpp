#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/workloads/pod_start.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

/// The rules for a "pending holder": a batch/v1 Job or a Pod that was started with a grant which it keeps, but of which
/// no container has started. The controllers, `kondctl why` and `kondctl check` apply them.
namespace konductor::jobs {

/// Returns whether the workload is a batch/v1 Job that should have a running Pod, but whose status shows none so far.
/// That is not so while Kueue or another controller keeps the Job waiting. Only a list of its Pods can tell more.
[[nodiscard]] bool is_job_without_progress(const Workload& workload);

/// Returns when the holder was last started, if it may be a pending holder.
[[nodiscard]] std::optional<kube::WallTime> pending_since(const Workload& workload, const Claims& claims);

/// Returns why no pending timeout applies to this workload, as the end of a sentence, or nothing if one does.
[[nodiscard]] std::optional<std::string> exemption_from_timeout(const Workload& workload, bool had_gated_pod);

/// What a list of a Job's Pods has shown.
struct PodSurvey {
  bool has_started_pod = false;
  bool has_gated_pod = false;
  std::optional<kube::WallTime> last_opened;    // when Konductor last opened the scheduling gates of one of the Pods
  std::optional<kube::WallTime> first_created;  // absent: the Job has no Pod
  std::string pod_name;                         // the Pod of `cause`; a cause with a reason is preferred
  std::optional<PendingCause> cause;

  void add(const nlohmann::json& pod);
};
/// Returns `survey`, updated by one page of the list. An unreadable page counts as a started Pod, so that such a page
/// never causes a Job to be failed.
[[nodiscard]] PodSurvey with_pods(PodSurvey survey, const nlohmann::json& page);

/// Returns when a pending holder has waited for `time`. If even its first Pod was created after that, the Pod may
/// replace one that has worked for hours, and that the Job's status does not count. The time then counts from that Pod.
[[nodiscard]] kube::WallTime pending_deadline(kube::WallTime since, kube::Duration time,
                                              std::optional<kube::WallTime> first_pod_created);

/// Returns Kubernetes' word for the cause, for the metrics. Without a cause the Job has no Pod.
[[nodiscard]] std::string pending_reason(const std::optional<PendingCause>& cause);
/// For a Pod, `survey` has only that Pod's cause.
[[nodiscard]] core::PlanEvent not_started_event(const Workload& workload, const Claims& claims,
                                                const PodSurvey& survey);
[[nodiscard]] core::PlanEvent pending_timeout_event(kube::Duration timeout, const PodSurvey& survey);

}  // namespace konductor::jobs
