#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/claim_step.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/claims/requirements.hpp"

#include <optional>

namespace konductor::jobs {

/// Why a suspended workload cannot start, or why a running workload must be cancelled.
struct Failure {
  core::PlanEvent why;
  bool ends_workload = false;                // false: the workload continues to wait
  const Requirement* requirement = nullptr;  // set if its primitive has failed
};

[[nodiscard]] std::optional<Failure> failure_of(const Workload& workload, const Claims& claims,
                                                const Requirements& requirements, const StepContext& context);

/// Returns when the timeout of a waiting workload expires, or nothing if it has none.
[[nodiscard]] std::optional<kube::WallTime> deadline_of(const Workload& workload, const Requirements& requirements);

}  // namespace konductor::jobs
