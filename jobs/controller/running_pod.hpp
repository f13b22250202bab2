#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/claim_step.hpp"

#include <vector>

/// A Pod whose gates are open, and which has not ended. This program may no longer write it.
namespace konductor::jobs {

/// Returns `remove` or `rest`.
[[nodiscard]] Step step_of_running_pod(const Job& pod, const std::vector<KeptClaim>& claims, const Terms& terms,
                                       kube::WallTime now);

/// An Event without a reason says nothing.
[[nodiscard]] core::PlanEvent event_of_running_pod(const Job& pod, const std::vector<KeptClaim>& claims,
                                                   const Terms& terms, kube::WallTime now);

}  // namespace konductor::jobs
