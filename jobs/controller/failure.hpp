#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"

#include <optional>
#include <vector>

namespace konductor::jobs {

/// The reason of a Job that waits for a primitive that has failed.
inline constexpr const char* dependency_failed = "DependencyFailed";

/// Why a suspended Job waits in vain, or why a running one is to be cancelled.
struct Failure {
  core::PlanEvent why;
  bool ends_job = false;              // otherwise the Job goes on waiting
  const Requirement* need = nullptr;  // whose primitive has failed
};

[[nodiscard]] std::optional<Failure> failure_of(const Workload& job, const std::vector<KeptClaim>& claims,
                                                const Requirements& needs, kube::WallTime now);

/// Returns when the Job has waited for as long as it wants to.
[[nodiscard]] std::optional<kube::WallTime> deadline_of(const Workload& job, const Requirements& needs);

}  // namespace konductor::jobs
