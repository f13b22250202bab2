#include "operator/engine/claim_reconciler.hpp"

#include "core/model/upkeep.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <optional>
#include <string>

// The kind and the claim's lifetime together decide what can end a claim:
// - A TTL ends a claim with lifetime TTL that is not renewed in time. Only kinds that grant claims have TTLs.
// - The end of its Pod ends a claim if the kind's claims are owned by Pods, unless the lifetime is UntilReleased.
// - No timeout ends a holder with lifetime Pod or UntilReleased. The PodChecker only reports if its Pod is unreachable,
//   or if its controller no longer renews it.

namespace konductor::engine {

using PodResult = core::ResultNotes::Pod;
using core::WorkResult;

void ClaimReconciler::reconcile_due_claims(Entry& entry, kube::Now now) {
  auto& claims = use_.claims;
  use_.failures.see_stored(entry, now.mono);
  if (entry.due.take_all(claims)) {
    use_.policy.begin_resync(entry);
    for (auto* known : claims.of(entry.name)) reconcile(entry, *known, now);
  } else {
    while (const auto priority = entry.due.next_deferred()) {
      if (!use_.outbox.has_free_slot(*priority)) {
        entry.wait_for_slot(*priority, use_.outbox.more_slots_at());
        break;
      }
      if (auto* known = entry.due.take_deferred(claims)) reconcile(entry, *known, now);
    }
    while (auto* known = entry.due.take_due(claims, now.mono)) reconcile(entry, *known, now);
  }
}

/// The policy's prepare() keeps its own records of the claim, so it is called even for a claim that the AccessEnforcer
/// is denying or deleting (`is_rejected`).
void ClaimReconciler::reconcile(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& notes = known.notes;
  notes.pod = use_.pods.state(claim.spec.pod_uid);
  use_.expired.update(entry, claim, now.mono);
  const auto term = use_.terms.term_of(claim, entry.primitive);
  const bool owned_by_pod = use_.kind.claim_owner == core::ClaimOwner::pod;
  const bool kind_has_ttl = use_.kind.mode == core::Mode::granted;
  const bool ends_with_pod = owned_by_pod && term.lifetime != core::ClaimLifetime::until_released;
  // The operator never looks up the Pod of a claim that outlives its Pod. So only some replicas would know that the Pod
  // is gone, and decisions must not depend on that.
  if (!ends_with_pod && notes.pod == core::PodState::gone) notes.pod = core::PodState::unknown;
  notes.over = false;
  const bool is_rejected = use_.access.enforce(entry, known, now);
  if (!use_.policy.prepare(entry, known, now) || is_rejected) return;
  if (claim.awaits_record()) return take_report(entry, known, now);
  if (use_.kind.consumes() && claim.is_used_up()) return remove_consumed(entry, known, now);
  const bool has_ended = core::is_terminal(claim.status.phase);
  if (!owned_by_pod && !kind_has_ttl && !has_ended) return;  // neither a Pod nor a TTL can end it
  if (!has_ended && ends_with_pod) use_.checker.look_up_pod(entry, known, now);
  const bool ends_by_time = kind_has_ttl && term.lifetime == core::ClaimLifetime::ttl;
  const auto ttl = ends_by_time ? std::optional(term.ttl) : std::nullopt;
  const auto pod = ends_with_pod ? notes.pod : core::PodState::none;
  const auto due = core::upkeep(claim, notes.seen, ttl, pod, use_.settings.keep_terminal, now.mono);
  if (due.end) await_result_of_pod(known, *due.end);
  if (notes.result.pod == PodResult::awaited && !take_result_of_pod(entry, known, now)) return;
  notes.over = due.end.has_value();
  // The next decision must look at a waiting claim that is over, even before its end is written.
  if (notes.over && claim.status.phase == core::Phase::pending) use_.claims.open(known);
  if (due.due) entry.due.add(known, *due.due);
  if (due.end) return end(entry, known, *due.end, now);
  if (core::holds(claim.status.phase)) check_holder(entry, known, term.lifetime, now);
  if (due.remove && use_.expired.try_release_record(claim)) use_.writer.remove(entry, known, now);
}

void ClaimReconciler::check_holder(Entry& entry, core::KnownClaim& known, core::ClaimLifetime lifetime, kube::Now now) {
  if (lifetime == core::ClaimLifetime::pod) use_.checker.check_liveness(entry, known, now);
  if (lifetime == core::ClaimLifetime::until_released) use_.checker.check_controller(entry, known, now);
}

/// The holder has set spec.outcome. If the plugin records that outcome, the policy ends the claim.
void ClaimReconciler::take_report(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (!use_.kind.counts_failures || claim.spec.outcome == core::grant_unused) return;
  const WorkResult result = core::reported_result(claim);
  if (result == WorkResult::succeeded) use_.failures.note_success(entry, claim.metadata.rv);
  const bool awaits_count = result == WorkResult::failed && !known.notes.result.is_counted && entry.is_live();
  if (awaits_count) return use_.failures.note_failure(entry, claim, claim.metadata.rv);
  if (use_.kind.host_takes_outcomes()) use_.writer.remove(entry, known, now);
}

void ClaimReconciler::await_result_of_pod(core::KnownClaim& known, const core::PhaseChange& ending) {
  const bool has_worked_in_pod = ending.reason == core::pod_ended && known.claim.status.phase == core::Phase::granted;
  if (!use_.kind.counts_failures || !has_worked_in_pod || known.notes.result.pod != PodResult::not_needed) return;
  known.notes.result.pod = PodResult::awaited;
  use_.recorder.await_result(known.claim.metadata.uid);
}

/// Returns false if the claim must still hold. That is so only if its failure could pause the primitive, because the
/// GET of the Pod would delay the next grant.
bool ClaimReconciler::take_result_of_pod(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& notes = known.notes.result;
  const bool may_pause =
      core::holds(claim.status.phase) && entry.is_live() && core::failures_until_pause(use_.kind, *entry.primitive) > 0;
  const auto result = use_.checker.read_result(entry, known, may_pause ? Priority::end : Priority::cleanup, now);
  if (!result) return !may_pause;
  use_.recorder.set_result(claim.metadata.uid, *result);
  const std::uint64_t version = std::max(use_.claims.rv(), claim.metadata.rv);
  if (*result == WorkResult::succeeded) use_.failures.note_success(entry, version);
  if (*result != WorkResult::failed || notes.is_counted) {
    notes.pod = PodResult::handled;
    return true;
  }
  if (may_pause || notes.was_ended_here) use_.failures.note_failure(entry, claim, version);
  return !may_pause;
}

/// The claim is deleted after twice the time in which its grant had to be used.
void ClaimReconciler::remove_consumed(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto at = known.notes.seen.stamp + 2 * kube::Duration{use_.kind.use_within};
  if (now.mono < at) return entry.due.add(known, at);
  if (!known.claim.metadata.deleting) use_.writer.remove(entry, known, now);
}

void ClaimReconciler::end(Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, kube::Now now) {
  const auto attempt = use_.writer.end(entry, known, ending, Priority::end, now);
  if (!attempt.sent()) return entry.defer_if_unsent(known, attempt);
  ++use_.journal.counters.expiries;
  use_.journal.log(Journal::Level::info,
                   fmt::format("{} {}: {}", known.claim.metadata.key, core::to_string(ending.phase), ending.message));
}

}  // namespace konductor::engine
