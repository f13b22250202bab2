#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/wait_options.hpp"
#include "jobs/workloads/workload.hpp"
#include "kube/values/request.hpp"

#include <string>
#include <vector>

/// All writes of this program on Jobs. The API server refuses each if the Job has changed since it was read.
namespace konductor::jobs {

/// Lets the Job controller create the Job's Pods. In the same write the Job gets the started_annotation, and its Pods
/// the token and the values of its grants.
[[nodiscard]] kube::Request start_job(const Workload& job, const std::vector<KeptClaim>& claims,
                                      const WaitOptions& options = {});
/// Returns start_job(). For a Pod it removes Konductor's scheduling gates, and writes the same annotations.
[[nodiscard]] kube::Request start_workload(const Workload& job, const std::vector<KeptClaim>& claims,
                                           const WaitOptions& options, kube::WallTime now);
/// Asks whether the API server would accept start_workload(), with made-up claims. It alone applies to any version of
/// the Job, because a new Job gets its first status at the same time.
[[nodiscard]] kube::Request dry_run_of_start(Workload job, const Requirements& needs, kube::WallTime now);
/// Suspends a Job whose run is over, and removes its running_annotation. Kueue alone suspends the Jobs in its queues.
[[nodiscard]] kube::Request hold_job(const Workload& job);

/// Makes sure that no other replica starts the Job with this claim. The Job stays suspended. `counts` says whether the
/// gave_back_annotation grows.
[[nodiscard]] kube::Request spend_claim(const Workload& job, const KeptClaim& claim, bool counts = false);
/// Gives a suspended Job the condition FailureTarget. The Job controller then adds Failed, and never creates a Pod.
/// Cancels a Job of another type.
[[nodiscard]] kube::Request fail_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now);
/// Makes a suspended Job complete. It never gets a Pod.
[[nodiscard]] kube::Request complete_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now);

/// Sets the waiting_annotation. An empty text removes it.
[[nodiscard]] kube::Request annotate_waiting(const Workload& job, const std::string& text);

}  // namespace konductor::jobs
