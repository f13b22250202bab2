#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/wait_options.hpp"
#include "kube/values/request.hpp"

#include <string>

/// All patches of workloads. The API server refuses each one if the workload has changed since it was read.
namespace konductor::jobs {

/// Resumes a workload that is not a Pod. The same write sets the started_annotation, and puts the tokens and granted
/// values into the Pod template of a batch/v1 Job.
[[nodiscard]] kube::Request resume_workload(const Workload& workload, const Claims& claims,
                                            const WaitOptions& options = {});
/// Like resume_workload(), but also for a Pod: removes Konductor's scheduling gates, and writes the same annotations.
[[nodiscard]] kube::Request start_workload(const Workload& workload, const Claims& claims, const WaitOptions& options,
                                           kube::WallTime now);
/// A dry run of start_workload() with made-up claims. Unlike the other patches it has no resourceVersion, because a new
/// workload gets its first status at about the same time.
[[nodiscard]] kube::Request dry_run_of_start(Workload workload, const Requirements& requirements, kube::WallTime now);
/// Suspends a workload whose run is over, unless Kueue manages it, and removes its running_annotation.
[[nodiscard]] kube::Request suspend_workload(const Workload& workload);

/// Adds the claim to the started_annotation, so that no replica starts the workload with it. The workload stays
/// suspended. If `counts`, also increments the gave_back_annotation.
[[nodiscard]] kube::Request mark_claim_spent(const Workload& workload, const ManagedClaim& claim, bool counts = false);
/// Gives a batch/v1 Job the condition FailureTarget. The Job controller then adds Failed, and creates no Pod. Cancels a
/// workload of any other type.
[[nodiscard]] kube::Request fail_workload(const Workload& workload, const core::PlanEvent& why, kube::WallTime now);
/// Marks a suspended batch/v1 Job as complete. It never gets a Pod.
[[nodiscard]] kube::Request complete_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now);

/// Sets the waiting_annotation. An empty string removes it.
[[nodiscard]] kube::Request annotate_waiting(const Workload& workload, const std::string& text);

}  // namespace konductor::jobs
