#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/controller/next_step.hpp"
#include "jobs/workloads/workload.hpp"

#include <vector>

namespace konductor::jobs {

/// The reason of a Job that waits for a primitive that does not exist.
inline constexpr const char* not_found_reason = "NotFound";

/// Tells people why a Job waits, or what is wrong. An Event without a reason says nothing.
struct Explanation {
  core::PlanEvent event = {};
  core::PlanEvent late_warning = {};  // takes the place of `event` after a while
  std::string progress = {};          // ends the message of the Event. It changes while the reason stays
  const Requirement* need = nullptr;  // that a waiting Job lacks; points into the Requirements
  std::string cause = {};             // what the warning quotes from a watched primitive; for obstacle_of()
};

/// The same state always gives the same text, so each text is published once.
[[nodiscard]] Explanation explain(const Workload& job, const std::vector<KeptClaim>& claims, const Requirements& needs,
                                  const Situation& situation = {});

/// Returns the Warning for a Job that waits for itself, through the Jobs of `cycle`.
[[nodiscard]] core::PlanEvent deadlock_event(const Workload& job, const std::vector<std::string>& cycle);

/// Returns a Warning for each primitive whose verdict may be that of a former run.
[[nodiscard]] std::vector<core::PlanEvent> warnings_about(const Workload& job, const Requirements& needs);

/// Returns the Event about the start of a Job with these claims.
[[nodiscard]] core::PlanEvent start_event(const std::vector<KeptClaim>& claims);

}  // namespace konductor::jobs
