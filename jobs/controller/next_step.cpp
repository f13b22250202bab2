#include "jobs/controller/next_step.hpp"

#include "jobs/controller/failure.hpp"
#include "jobs/controller/running_pod.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

bool has_start_mark(const Workload& job, const std::string& mark) {
  return fmt::format(",{},", job.annotation(started_annotation)).find("," + mark + ",") != std::string::npos;
}

/// The Job has given the claim back, or has ended while it waited.
bool was_unused(const KeptClaim& claim, const Workload& job) {
  return has_start_mark(job, unused_mark + claim.claim.metadata.uid) ||
         ((job.suspended || job.is_cancelled) && !was_started_with(job, claim));
}

/// `spec.suspend` does not show this, because a tool may apply the manifest of a finished Job again.
bool was_ended_while_waiting(const Workload& job) {
  return job.end_reason == core::done_already || job.end_reason == dependency_failed ||
         job.end_reason == wait_timed_out || (job.end_reason == core::superseded && job.suspended);
}

/// Returns what to report on a claim that its Job needs no more, or null. `job` is null if nobody saw how it ended.
const char* outcome_for(const KeptClaim& claim, const Workload* job) {
  if (claim.kind->reports_unused_grants && claim.holds() && job != nullptr && was_unused(claim, *job))
    return core::grant_unused;
  if (!claim.kind->holders_report || !claim.holds()) return nullptr;
  if (job == nullptr || !job->finished || !was_started_with(*job, claim) || was_ended_while_waiting(*job))
    return nullptr;
  return job->succeeded ? core::work_succeeded : core::work_failed;
}

}  // namespace

bool was_started_with(const Workload& job, const KeptClaim& claim) {
  return has_start_mark(job, claim.claim.metadata.uid);
}

Step next_step(const Workload* job, const std::vector<KeptClaim>& claims, const Requirements& needs,
               const Situation& situation) {
  const bool is_over = job == nullptr || job->is_over();
  if (job != nullptr && job->must_be_held_again()) return {Step::Kind::hold, nullptr, nullptr};
  if (!is_over && !job->suspended && job->type->is_pod())
    return step_of_running_pod(*job, claims, needs.options, situation.now);
  if (!is_over && !job->suspended)
    return {failure_of(*job, claims, needs, situation.now) ? Step::Kind::fail : Step::Kind::rest};
  const bool may_run_again = job != nullptr && !job->deleting && job->type->can_restart;
  for (const auto& claim : claims) {
    if (claim.claim.awaits_record() || !(is_over || was_started_with(*job, claim))) continue;
    // The claim may be for the next run, which this view does not show yet.
    if (may_run_again && !was_started_with(*job, claim)) return drop_claim(claim);
    return {Step::Kind::remove, nullptr, &claim, outcome_for(claim, job == nullptr ? situation.deleted : job)};
  }
  if (is_over || std::ranges::any_of(claims, [](const KeptClaim& one) { return one.claim.awaits_record(); })) return {};
  if (job->type->is_batch_job() && done_claim(claims, needs) != nullptr)
    return {Step::Kind::complete, nullptr, nullptr};
  if (const auto failure = failure_of(*job, claims, needs, situation.now); failure && failure->ends_job)
    return {Step::Kind::fail, nullptr, nullptr};
  return next_claim_step(claims, needs, situation);
}

}  // namespace konductor::jobs
