#pragma once

#include "jobs/claims/claim_step.hpp"

#include <vector>

namespace konductor::jobs {

/// `job` is null if it no longer exists. Two replicas may decide at the same time, and from old views. This is safe:
/// a claim that holds is only removed if the Job is over for good, or is suspended and names this claim as used.
/// Neither is ever undone. A finished Job that can restart is not over for good, so it is suspended first. Each write
/// has the resourceVersion of the object that it changes. Before `start`, `spend` and `give_back`, the caller must have
/// read each claim once since it knows this state of the Job.
[[nodiscard]] Step next_step(const Workload* job, const std::vector<KeptClaim>& claims, const Requirements& needs,
                             const Situation& situation = {});

/// Returns whether the Job's started_annotation names this claim.
[[nodiscard]] bool was_started_with(const Workload& job, const KeptClaim& claim);

}  // namespace konductor::jobs
