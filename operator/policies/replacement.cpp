#include "operator/policies/replacement.hpp"

#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace konductor::engine {
namespace {

/// `outcome` is "failed" or "succeeded". A finished Pod is listed by its UID before it is added to the counter.
bool has_pods_that(const std::string& outcome, const nlohmann::json& job) {
  const auto* uncounted = kube::find_path(job, "status.uncountedTerminatedPods." + outcome);
  return kube::integer_at(job, "status." + outcome).value_or(0) > 0 || (uncounted != nullptr && !uncounted->empty());
}

/// For a Job's Pod that was deleted, and of which nobody has seen whether it had succeeded before.
Fate fate_by_job(const PodEvidence& pod) noexcept {
  if (!pod.job) return Fate::read_job;
  if (!pod.job->exists) return Fate::finished;  // ttlSecondsAfterFinished can delete a Job as soon as it completes
  const bool may_have_succeeded = pod.job->has_successes || pod.read == core::PodState::succeeded;
  return may_have_succeeded && !pod.job->has_failures ? Fate::finished : Fate::replaced;
}

}  // namespace

JobEvidence evidence_of(const nlohmann::json* job) {
  if (job == nullptr) return {};
  return {.exists = true,
          .replaces_terminating = kube::text_at(*job, "spec.podReplacementPolicy") != "Failed",
          .has_failures = has_pods_that("failed", *job),
          .has_successes = has_pods_that("succeeded", *job)};
}

Fate fate_of(const PodEvidence& pod) noexcept {
  using core::PodState;
  if (!pod.controller) return pod.read == PodState::unknown ? Fate::read_pod : Fate::counts;
  if (pod.controller == core::PodController::other) return Fate::counts;
  // A replica is replaced however it ends. If it exits with 0 after SIGTERM, its phase is even Succeeded.
  const bool is_replica = pod.controller == core::PodController::replicas;
  const bool has_left = pod.watch == PodEvidence::Watch::left;
  if (is_replica && (pod.terminated || has_left)) return Fate::replaced;
  if (pod.terminated && !pod.job) return Fate::read_job;
  if (pod.terminated && pod.job->replaces_terminating) return Fate::replaced;
  if (pod.watch == PodEvidence::Watch::shown) return Fate::counts;

  const bool watch_has_passed = has_left || pod.watch_covers_read;
  if (pod.read == PodState::unknown) return Fate::read_pod;
  if (pod.read == PodState::alive) return watch_has_passed ? Fate::read_pod : Fate::await_watch;
  if (is_replica || pod.read == PodState::failed) return Fate::replaced;
  if (pod.read == PodState::gone) return fate_by_job(pod);
  if (!watch_has_passed) return Fate::await_watch;
  // The Pod has succeeded. Only the watch shows whether its deletion came first, in which case it was replaced.
  return has_left || !pod.read_as_deleting ? Fate::finished : fate_by_job(pod);
}

}  // namespace konductor::engine
