#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/wait_options.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

/// All patches of workloads. The API server refuses each one if the workload has changed since it was read.
namespace konductor::jobs {

/// Resumes a workload that is not a Pod, and sets its started_annotation. The Pod template of a batch/v1 Job gets the
/// fencing tokens, and the values that grants carry.
[[nodiscard]] kube::Request resume_workload(const Workload& workload, const Claims& claims,
                                            const WaitOptions& options = {});
/// Like resume_workload(), but also for a Pod: removes Konductor's scheduling gates, and writes the same annotations.
[[nodiscard]] kube::Request start_workload(const Workload& workload, const Claims& claims, const WaitOptions& options,
                                           kube::WallTime now);
/// A dry run of start_workload() with made-up claims. Unlike the other patches it has no resourceVersion, because a new
/// workload gets its first status at about the same time.
[[nodiscard]] kube::Request dry_run_of_start(Workload workload, const Requirements& requirements, kube::WallTime now);
/// Admission can accept a start, and yet undo it: a policy engine that applies its mutations to each update puts the
/// scheduling gate or the suspension back. Returns a message if `written`, the response to start_workload() for
/// `workload`, shows that. Only what that patch has changed counts, so Kueue may keep the workload suspended.
[[nodiscard]] std::optional<std::string> undone_part_of_start(const Workload& workload, const nlohmann::json& written);
/// Suspends a workload whose run is over, unless Kueue manages it, and removes its running_annotation.
[[nodiscard]] kube::Request suspend_workload(const Workload& workload);
/// Suspends a running Job, and gives it the stop_annotation unless it has one.
[[nodiscard]] kube::Request stop_at_closing(const Workload& job);

/// Lists the claim in the started_annotation, so that no replica uses it. `gave_back`: also count that on the workload.
[[nodiscard]] kube::Request mark_claim_spent(const Workload& workload, const ManagedClaim& claim,
                                             bool gave_back = false);
/// Gives a batch/v1 Job the condition FailureTarget, so that it fails without a Pod. Cancels any other workload.
[[nodiscard]] kube::Request fail_workload(const Workload& workload, const core::PlanEvent& why, kube::WallTime now);
/// Marks a suspended batch/v1 Job as complete. It never gets a Pod.
[[nodiscard]] kube::Request complete_job(const Workload& job, const core::PlanEvent& why, kube::WallTime now);

/// An empty string removes the annotation.
[[nodiscard]] kube::Request set_annotation(const Workload& workload, const char* key, const std::string& text);

}  // namespace konductor::jobs
