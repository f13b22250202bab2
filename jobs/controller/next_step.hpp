#pragma once

#include "jobs/claims/claim_step.hpp"

namespace konductor::jobs {

/// Decides the next write for a workload in any state. `workload` is null if it no longer exists.
///
/// Two replicas may decide at once, and from stale views. That is safe because a granted claim is removed only if the
/// workload is over for good, or is suspended and lists the claim in its started_annotation. Neither is ever undone. A
/// finished workload that can restart is suspended first. Each write carries a resourceVersion. Before `start`,
/// `mark_spent` and `give_back`, the caller must check each claim with ClaimAcquirer::verify().
[[nodiscard]] Step next_step(const Workload* workload, const Claims& claims, const Requirements& requirements,
                             const StepContext& context = {});

/// Returns whether the workload's started_annotation names this claim.
[[nodiscard]] bool was_started_with(const Workload& workload, const ManagedClaim& claim);

}  // namespace konductor::jobs
