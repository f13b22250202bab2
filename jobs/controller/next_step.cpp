#include "jobs/controller/next_step.hpp"

#include "core/model/work_result.hpp"
#include "jobs/claims/on_close.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/controller/running_pod.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

bool started_annotation_has(const Workload& workload, const std::string& mark) {
  return fmt::format(",{},", workload.annotation(started_annotation)).contains("," + mark + ",");
}

bool was_unused(const ManagedClaim& claim, const Workload& workload) {
  if (started_annotation_has(workload, unused_mark + claim.claim.metadata.uid)) return true;
  return (workload.suspended || workload.is_cancelled) && !was_started_with(workload, claim);
}

/// The function reads the reason of the Job's condition, because `spec.suspend` is not reliable: a tool may apply a
/// finished Job's manifest again.
bool was_ended_while_waiting(const Workload& workload) {
  return workload.end_reason == core::done_already || workload.end_reason == dependency_failed ||
         workload.end_reason == wait_timed_out || (workload.end_reason == core::superseded && workload.suspended);
}

/// `workload` is null if its end was not seen.
core::WorkResult result_of(const ManagedClaim& claim, const Workload* workload) {
  if (workload == nullptr || !workload->finished) return core::WorkResult::unknown;
  if (!was_started_with(*workload, claim) || was_ended_while_waiting(*workload)) return core::WorkResult::unknown;
  if (workload->succeeded) return core::WorkResult::succeeded;
  const bool was_stopped = workload->is_cancelled || workload->end_reason == core::superseded;
  return was_stopped ? core::WorkResult::unknown : core::WorkResult::failed;
}

/// Returns null if the claim is deleted without a report.
const char* outcome_for(const ManagedClaim& claim, const Workload* workload) {
  if (!claim.holds()) return nullptr;
  if (claim.kind->reports_unused_grants && workload != nullptr && was_unused(claim, *workload))
    return core::grant_unused;
  return core::outcome_to_report(*claim.kind, claim.claim.status.takes_outcome, result_of(claim, workload));
}

/// The operator reads a reported outcome, or the result of a Pod that has ended, and then ends the claim. A deletion
/// would lose that result.
bool is_left_to_operator(const ManagedClaim& claim, const Workload* workload) {
  if (claim.claim.awaits_record()) return true;
  return claim.type->is_pod() && claim.kind->counts_failures && claim.claim.status.phase == core::Phase::granted &&
         (workload == nullptr || workload->finished);
}

bool may_run_again(const Workload* workload) {
  return workload != nullptr && !workload->deleting && workload->type->can_restart;
}

/// A grant outlasts the closing by seconds. It must not start a Job that would be stopped at once.
Step unless_stopped(const Step& step, const Requirements& requirements, kube::WallTime now) {
  return step.kind == Step::Kind::start && stopping_requirement(requirements, now) != nullptr ? Step{} : step;
}

}  // namespace

bool was_started_with(const Workload& workload, const ManagedClaim& claim) {
  return started_annotation_has(workload, claim.claim.metadata.uid);
}

Step next_step(const Workload* workload, const Claims& claims, const Requirements& requirements,
               const StepContext& context) {
  const bool is_over = workload == nullptr || workload->is_over();
  if (workload != nullptr && workload->must_suspend_again()) return {Step::Kind::suspend};
  if (!is_over && !workload->suspended && workload->type->is_pod())
    return step_of_running_pod(*workload, claims, requirements.options, context.now);
  if (!is_over && !workload->suspended)
    return {failure_of(*workload, claims, requirements, context) ? Step::Kind::fail : Step::Kind::none};
  // The workload is over or suspended. First release the claims of its last run.
  const Workload* last_state = workload == nullptr ? context.deleted : workload;
  for (const auto& claim : claims) {
    if (is_left_to_operator(claim, workload)) continue;
    // A waiting workload keeps the claims with which it waits for its next run.
    if (!is_over && !was_started_with(*workload, claim)) continue;
    // The claim may be for the next run, which this view does not show yet. drop_claim() is safe in that case too.
    if (may_run_again(workload) && !was_started_with(*workload, claim)) return drop_claim(claim);
    return {Step::Kind::remove, /*requirement=*/nullptr, &claim, outcome_for(claim, last_state)};
  }
  if (is_over || std::ranges::any_of(claims, [](const auto& managed) { return managed.claim.awaits_record(); }))
    return {};
  if (workload->type->is_batch_job() && done_claim(claims, requirements) != nullptr) return {Step::Kind::complete};
  if (const auto failure = failure_of(*workload, claims, requirements, context); failure && failure->ends_workload)
    return {Step::Kind::fail};
  return unless_stopped(next_claim_step(claims, requirements, context), requirements, context.now);
}

}  // namespace konductor::jobs
