#include "jobs/controller/running_pod.hpp"

#include "core/model/reasons.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/workloads/pod.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>

namespace konductor::jobs {
namespace {

/// Returns when a Pod that is not ready gives this claim back, or nothing.
std::optional<kube::WallTime> ready_deadline(const Workload& pod, const ManagedClaim& managed,
                                             const WaitOptions& of_pod) {
  const WaitOptions options = managed.options_in_force(of_pod);
  if (!options.ready_timeout || !managed.kind->limits_starts || !managed.holds() || pod.is_ready) return std::nullopt;
  const auto opened = kube::parse_rfc3339(pod.annotation(opened_annotation));
  const kube::WallTime since = opened ? *opened : kube::WallTime{kube::Duration{managed.claim.status.granted_time}};
  return since + *options.ready_timeout;
}

bool has_skipped_gates(const Workload& pod, const Claims& claims, const GateHistory& gates) {
  if (pod.has_annotation(opened_annotation) || gates.was_opened) return false;
  if (pod.has_annotation(waiting_annotation)) return true;  // Konductor removes this annotation with the gates
  // The Pod's owner may have removed Konductor's annotations. If all its claims are met, the Pod exceeds no limit.
  if (!claims.empty()) return !std::ranges::all_of(claims, &ManagedClaim::lets_pass);
  return gates.was_gated || has_skipped_rule(pod);
}

}  // namespace

Step step_of_running_pod(const Workload& pod, const Claims& claims, const WaitOptions& options, kube::WallTime now) {
  Step nothing_to_do;
  for (const auto& managed : claims) {
    const auto deadline = ready_deadline(pod, managed, options);
    const bool has_started =
        managed.options_in_force(options).holds_until_ready && managed.kind->limits_starts && pod.is_ready;
    // If a user has removed the gates, only the pending claims for consumed grants are dropped. The other claims stay,
    // so that the Pod counts against those limits once they are granted.
    const bool comes_too_late = managed.kind->consumes() && managed.claim.status.phase == core::Phase::pending;
    if (has_started || comes_too_late || (deadline && now >= *deadline))
      return {Step::Kind::remove, /*requirement=*/nullptr, &managed};
    if (deadline) nothing_to_do.requeue_after = *deadline - now;
  }
  return nothing_to_do;
}

std::optional<core::PlanEvent> event_of_running_pod(const Workload& pod, const Claims& claims,
                                                    const WaitOptions& options, const StepContext& context) {
  for (const auto& managed : claims) {
    if (const auto deadline = ready_deadline(pod, managed, options); deadline && context.now >= *deadline)
      return core::PlanEvent{
          /*warning=*/true, ready_timed_out_reason,
          fmt::format(
              "the Pod is not ready after its ready-timeout of {}. It continues, and no longer counts against {}",
              kube::to_string(managed.options_in_force(options).ready_timeout.value_or(kube::Duration{0})),
              primitive_of(managed))};
    if (managed.claim.status.phase == core::Phase::revoking)
      return core::PlanEvent{
          /*warning=*/true, core::revocation_ignored_reason,
          fmt::format("{} asks the Pod to leave, but Konductor cannot end a Pod. Delete the Pod, or wait for its end",
                      primitive_of(managed))};
  }
  if (pod.has_annotation(stop_annotation))
    return core::PlanEvent{
        /*warning=*/true, annotation_ignored_reason,
        fmt::format("{} has no effect on a Pod whose gates are open. Delete the Pod to give up its place",
                    stop_annotation)};
  if (!has_skipped_gates(pod, claims, context.gates)) return std::nullopt;
  return core::PlanEvent{
      /*warning=*/true, started_without_waiting_reason,
      "somebody else has removed the Pod's scheduling gates, so it may exceed a limit. Delete the Pod if that does "
      "harm"};
}

std::optional<core::PlanEvent> lost_claim_event(const Workload& pod, const Claims& claims) {
  const auto has_granted_claim = [&claims](const std::string& uid) {
    return std::ranges::any_of(
        claims, [&](const auto& managed) { return managed.holds() && managed.claim.metadata.uid == uid; });
  };
  if (std::ranges::all_of(uids_to_hold(pod), has_granted_claim)) return std::nullopt;
  return core::PlanEvent{
      /*warning=*/true, core::runs_without_claim_reason,
      "a limit does not count this Pod: its claim was deleted, or the Pod is a copy, as from a backup. Delete the "
      "Pod if that does harm"};
}

}  // namespace konductor::jobs
