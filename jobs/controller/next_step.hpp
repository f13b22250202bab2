#pragma once

#include "jobs/claims/claim_step.hpp"

namespace konductor::jobs {

/// Decides the next write for a workload in any state. `workload` is null if it no longer exists. No replica starts a
/// workload with a claim that its started_annotation lists. So two replicas may decide at once, even from stale views:
/// a granted claim is removed only if the workload is over for good, or is suspended and lists the claim. A finished
/// workload that can restart is suspended first. Each write carries a resourceVersion. Before `start`, `mark_spent` and
/// `give_back`, the caller must check each claim with ClaimAcquirer::verify().
[[nodiscard]] Step next_step(const Workload* workload, const Claims& claims, const Requirements& requirements,
                             const StepContext& context = {});

[[nodiscard]] bool was_started_with(const Workload& workload, const ManagedClaim& claim);  // also if it gave it back

}  // namespace konductor::jobs
