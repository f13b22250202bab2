#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/claim_step.hpp"

#include <vector>

/// A Pod whose gates are open, and which has not ended. This program may no longer write it.
namespace konductor::jobs {

/// Returns `remove` or `rest`.
[[nodiscard]] Step step_of_running_pod(const Workload& pod, const std::vector<KeptClaim>& claims,
                                       const WaitOptions& options, kube::WallTime now);

/// An Event without a reason says nothing.
[[nodiscard]] core::PlanEvent event_of_running_pod(const Workload& pod, const std::vector<KeptClaim>& claims,
                                                   const WaitOptions& options, kube::WallTime now);

/// Returns a Warning if the Pod has lost a claim. At the Pod's end that is normal for a moment.
[[nodiscard]] core::PlanEvent lost_claim_event(const Workload& pod, const std::vector<KeptClaim>& claims);

}  // namespace konductor::jobs
