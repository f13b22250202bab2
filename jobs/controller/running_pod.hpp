#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/claim_step.hpp"

#include <optional>

/// The rules for a Pod whose gates are open and that has not ended. This controller may no longer patch such a Pod.
namespace konductor::jobs {

/// Returns `remove` for a claim that the Pod must give up now, else `none`.
[[nodiscard]] Step step_of_running_pod(const Workload& pod, const Claims& claims, const WaitOptions& options,
                                       kube::WallTime now);

/// Returns a Warning about the Pod, or nothing if all is well.
[[nodiscard]] std::optional<core::PlanEvent> event_of_running_pod(const Workload& pod, const Claims& claims,
                                                                  const WaitOptions& options,
                                                                  const StepContext& context);

/// Returns a Warning if the Pod has lost a claim. At the Pod's end that is normal for a moment.
[[nodiscard]] std::optional<core::PlanEvent> lost_claim_event(const Workload& pod, const Claims& claims);

}  // namespace konductor::jobs
