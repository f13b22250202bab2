#include "operator/engine/claim_keeper.hpp"

#include "core/model/upkeep.hpp"

#include <optional>
#include <string>

namespace konductor::engine {

void ClaimKeeper::keep(Entry& entry, kube::Now now) {
  auto& claims = use_.claims;
  if (entry.due.take_all(claims)) {
    use_.policy.begin_review(entry);
    for (auto* known : claims.of(entry.name)) look_at(entry, *known, now);
  } else {
    while (const auto urgency = entry.due.next_deferred()) {
      if (!use_.outbox.has_room(*urgency)) {
        entry.wait_for_room(*urgency, use_.outbox.more_room_at());
        break;
      }
      if (auto* known = entry.due.take_deferred(claims)) look_at(entry, *known, now);
    }
    while (auto* known = entry.due.take_due(claims, now.mono)) look_at(entry, *known, now);
  }
}

/// Sends the request that the claim needs now, or notes when it will need one.
void ClaimKeeper::look_at(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& notes = known.notes;
  notes.pod = use_.pods.state(claim.spec.pod_uid);
  use_.expired.look_at(entry, claim, now.mono);
  const auto term = use_.terms.term_of(claim, entry.primitive);
  const bool with_pod = use_.kind.claim_owner == core::ClaimOwner::pod;
  const bool by_time = use_.kind.mode == core::Mode::granted;
  const bool ends_with_pod = with_pod && term.lifetime != core::ClaimLifetime::until_released;
  // If a claim outlives its Pod, the operator never asks for that Pod. So only some operators would know that the Pod
  // is gone, and decisions must not depend on that.
  if (!ends_with_pod && notes.pod == core::PodState::gone) notes.pod = core::PodState::unknown;
  notes.over = false;
  const bool ends = use_.access.enforce(entry, known, now);
  if (!use_.policy.prepare(entry, known, now) || ends) return;
  if (claim.awaits_record()) return;  // the policy ends it, when the outcome is stored
  if (use_.kind.consumes() && claim.is_used_up()) return remove_used(entry, known, now);
  const bool ended = core::is_terminal(claim.status.phase);
  if (!with_pod && !by_time && !ended) return;
  if (!ended && ends_with_pod) use_.checker.ask_about_pod(entry, known, now);
  const bool ends_by_time = by_time && term.lifetime == core::ClaimLifetime::ttl;
  const auto ttl = ends_by_time ? std::optional(term.ttl) : std::nullopt;
  const auto pod = ends_with_pod ? notes.pod : core::PodState::none;
  const auto due = core::upkeep(claim, notes.seen, ttl, pod, use_.settings.keep_terminal, now.mono);
  notes.over = due.end.has_value();
  if (notes.over && claim.status.phase == core::Phase::pending) use_.claims.open(known);
  if (due.due) entry.due.add(known, *due.due);
  if (due.end) return end(entry, known, *due.end, now);
  if (core::holds(claim.status.phase) && term.lifetime == core::ClaimLifetime::pod)
    use_.checker.look_at_holder(entry, known, now);
  if (core::holds(claim.status.phase) && term.lifetime == core::ClaimLifetime::until_released)
    use_.checker.look_at_controller(entry, known, now);
  if (due.remove && use_.expired.give_up(claim)) use_.writer.remove(entry, known, now);
}

/// A consumed grant holds nothing, and is void long before its claim is deleted.
void ClaimKeeper::remove_used(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto at = known.notes.seen.stamp + 2 * kube::Duration{use_.kind.use_within};
  if (now.mono < at) return entry.due.add(known, at);
  if (!known.claim.metadata.deleting) use_.writer.remove(entry, known, now);
}

void ClaimKeeper::end(Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, kube::Now now) {
  const auto attempt = use_.writer.end(entry, known, ending, Urgency::end, now);
  if (!attempt.sent()) return entry.defer(known, attempt);
  ++use_.journal.counters.expiries;
  use_.journal.log(Journal::Level::info,
                   known.claim.metadata.key + " " + std::string(core::to_string(ending.phase)) + ": " + ending.message);
}

}  // namespace konductor::engine
