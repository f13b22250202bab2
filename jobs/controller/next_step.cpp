#include "jobs/controller/next_step.hpp"

#include "jobs/controller/failure.hpp"
#include "jobs/controller/running_pod.hpp"

#include <algorithm>
#include <fmt/format.h>

// A `suspended` workload needs new claims before it may run, and a workload that is_over() gets no more Pods.
// claim_step.hpp explains each Step::Kind, and has two functions that this file uses:
// - drop_claim() returns the first step in deleting a claim that no Pod has used. For a granted claim, that step lists
//   the claim in the started_annotation.
// - next_claim_step() returns the next step towards getting all grants.
//
// Some kinds want to know an "outcome" before a granted claim is deleted: whether the work has succeeded
// (`holders_report`), or that no work began (`reports_unused_grants`).
namespace konductor::jobs {
namespace {

bool started_annotation_has(const Workload& workload, const std::string& mark) {
  return fmt::format(",{},", workload.annotation(started_annotation)).find("," + mark + ",") != std::string::npos;
}

/// Returns whether the workload gave the claim back, or ended while it waited.
bool was_unused(const ManagedClaim& claim, const Workload& workload) {
  if (started_annotation_has(workload, unused_mark + claim.claim.metadata.uid)) return true;
  return (workload.suspended || workload.is_cancelled) && !was_started_with(workload, claim);
}

/// Returns whether this controller completed or failed the Job before the Job started. The function reads the reason
/// of the Job's condition. `spec.suspend` is not reliable, because a tool may apply a finished Job's manifest again.
bool was_ended_while_waiting(const Workload& workload) {
  return workload.end_reason == core::done_already || workload.end_reason == dependency_failed ||
         workload.end_reason == wait_timed_out || (workload.end_reason == core::superseded && workload.suspended);
}

/// Returns the outcome to report on a claim before its deletion, or null. `workload` is null if its end was not seen.
const char* outcome_for(const ManagedClaim& claim, const Workload* workload) {
  if (claim.kind->reports_unused_grants && claim.holds() && workload != nullptr && was_unused(claim, *workload))
    return core::grant_unused;
  if (!claim.kind->holders_report || !claim.holds()) return nullptr;
  if (workload == nullptr || !workload->finished) return nullptr;
  const bool has_worked = was_started_with(*workload, claim) && !was_ended_while_waiting(*workload);
  if (!has_worked) return nullptr;
  return workload->succeeded ? core::work_succeeded : core::work_failed;
}

bool may_run_again(const Workload* workload) {
  return workload != nullptr && !workload->deleting && workload->type->can_restart;
}

}  // namespace

bool was_started_with(const Workload& workload, const ManagedClaim& claim) {
  return started_annotation_has(workload, claim.claim.metadata.uid);
}

Step next_step(const Workload* workload, const Claims& claims, const Requirements& requirements,
               const StepContext& context) {
  const bool is_over = workload == nullptr || workload->is_over();
  // The run is over, but a user could restart or resume the workload without waiting for new claims.
  if (workload != nullptr && workload->must_suspend_again()) return {Step::Kind::suspend};
  if (!is_over && !workload->suspended && workload->type->is_pod())
    return step_of_running_pod(*workload, claims, requirements.options, context.now);
  if (!is_over && !workload->suspended)
    return {failure_of(*workload, claims, requirements, context) ? Step::Kind::fail : Step::Kind::none};
  // The workload is over or suspended. First release the claims of its last run.
  const Workload* last_state = workload == nullptr ? context.deleted : workload;
  for (const auto& claim : claims) {
    if (claim.claim.awaits_record()) continue;  // the operator has yet to record the outcome that the claim reports
    // A waiting workload keeps the claims with which it waits for its next run.
    if (!is_over && !was_started_with(*workload, claim)) continue;
    // The claim may be for the next run, which this view does not show yet. drop_claim() is safe in that case too.
    if (may_run_again(workload) && !was_started_with(*workload, claim)) return drop_claim(claim);
    return {Step::Kind::remove, /*requirement=*/nullptr, &claim, outcome_for(claim, last_state)};
  }
  if (is_over || std::ranges::any_of(claims, [](const auto& managed) { return managed.claim.awaits_record(); }))
    return {};
  // The workload waits. It ends without a run if a claim says that its work is done already, or if it can never start.
  if (workload->type->is_batch_job() && done_claim(claims, requirements) != nullptr) return {Step::Kind::complete};
  if (const auto failure = failure_of(*workload, claims, requirements, context); failure && failure->ends_workload)
    return {Step::Kind::fail};
  return next_claim_step(claims, requirements, context);
}

}  // namespace konductor::jobs
