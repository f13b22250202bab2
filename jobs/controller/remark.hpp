#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/kept_claim.hpp"
#include "jobs/claims/needs.hpp"
#include "jobs/controller/next_step.hpp"
#include "jobs/workloads/job.hpp"

#include <vector>

namespace konductor::jobs {

/// Tells people why a Job waits, or what is wrong. An Event without a reason says nothing.
struct Remark {
  core::PlanEvent event = {};
  core::PlanEvent if_it_lasts = {};  // takes the place of `event` after a while
  std::string progress = {};         // ends the message of the Event. It changes while the reason stays
};

/// The same state always gives the same text, so each text is published once.
[[nodiscard]] Remark remark_on(const Job& job, const std::vector<KeptClaim>& claims, const Needs& needs,
                               const Situation& situation = {});

/// Returns the Warning for a Job that waits for itself, through the Jobs of `ring`.
[[nodiscard]] core::PlanEvent remark_on_ring(const std::vector<std::string>& ring);

/// Returns a Warning for each primitive whose verdict may be that of a former run.
[[nodiscard]] std::vector<core::PlanEvent> doubts_about(const Needs& needs);

/// Returns the Event about the start of a Job with these claims.
[[nodiscard]] core::PlanEvent remark_on_start(const std::vector<KeptClaim>& claims);

}  // namespace konductor::jobs
