#include "jobs/claims/claim_step.hpp"

#include "core/model/reservation.hpp"
#include "core/model/unknown_field.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::jobs {
namespace {

using core::Mode;
using core::Phase;

/// The operator refuses a claim for another namespace after 30 s. If one does so at once, the Job does not ask again.
constexpr auto shortest_refused_claim = std::chrono::seconds{10};

/// Drops what a suspended Job no longer asks for, and what it is asked to give back before it has started. A refused
/// claim goes too: its successor is served as soon as the primitive allows the Job's namespace.
Step drop_unneeded(const std::vector<KeptClaim>& claims, const Requirements& needs, kube::WallTime now) {
  for (const auto& kept : claims) {
    const auto& claim = kept.claim;
    const auto need = std::ranges::find_if(needs.all, [&kept](const Requirement& one) { return is_for(kept, one); });
    const bool is_refused = claim.status.phase == Phase::denied && claim.status.reason == core::not_available &&
                            now >= kube::WallTime{kube::Duration{claim.metadata.created}} + shortest_refused_claim;
    const bool has_lapsed = kept.kind->consumes() && claim.status.phase == Phase::expired;  // it was reserved
    if (need == needs.all.end() || is_refused || has_lapsed || claim.status.phase == Phase::revoking)
      return drop_claim(kept);
    // A Pod cannot fail. So it asks again when people may have corrected the primitive.
    const bool is_useless = is_terminal(claim.status.phase) || kept.would_expire();
    if (need->is_irrevocable && is_useless && kept.spec_version != need->spec_version()) return drop_claim(kept);
    if (need->is_overtaken && !claim.spec.is_overtaken && claim.status.phase == Phase::pending)
      return {Step::Kind::overtake, nullptr, &kept};
  }
  return {};
}

/// A Job neither holds nor asks for a grant while it cannot pass a primitive.
Step wait_to_pass(const Requirement& need, const std::vector<KeptClaim>& claims) {
  // After a change of its spec the primitive may be open again in a moment.
  const bool keeps_place_in_line = need.watched != nullptr && need.watched->state.is_unanswered;
  for (const auto& kept : claims) {
    const auto& claim = kept.claim;
    const bool may_stay =
        keeps_place_in_line || (claim.spec.intent == core::Intent::announce && claim.spec.is_overtaken);
    if (kept.kind->mode == Mode::granted && (kept.holds() || claim.status.is_reserved || !may_stay))
      return drop_claim(kept);
  }
  if (need.is_own()) return need.is_current() ? Step{} : Step{Step::Kind::make, &need, nullptr};
  const bool may_ask = need.kind->mode != Mode::observed && (is_answered_on_claim(need) || !need.primitive_uid.empty());
  return may_ask && claim_for(need, claims) == nullptr ? Step{Step::Kind::ask, &need, nullptr} : Step{};
}

/// Returns whether the claim is granted when its turn comes.
bool has_prospects(const core::Claim& claim) {
  return claim.status.phase == Phase::pending && claim.status.reason != core::exceeds_limit &&
         claim.status.reason != core::unknown_field && claim.status.reason != core::not_available &&
         !claim.status.reason.ends_with(core::not_found_suffix);
}

bool is_awaited(const KeptClaim& kept) {
  return kept.kind->mode == Mode::granted && !kept.holds() && !kept.claim.stands_by();
}

bool awaits_held(const KeptClaim& kept) {
  return is_awaited(kept) && !kept.kind->consumes();
}

bool is_held_grant(const KeptClaim& kept) {
  return kept.holds() && !kept.kind->consumes();
}

bool only_reserves(const KeptClaim& kept) {
  return kept.claim.spec.intent == core::Intent::reserve && has_prospects(kept.claim);
}

/// A consumed grant comes with time, whoever holds what. So the Job keeps its other grants unless that takes long.
Step wait_for_turn(const KeptClaim& awaited, const std::vector<KeptClaim>& claims, const Requirements& needs,
                   const Situation& situation) {
  const auto* held = held_grant(claims);
  if (held == nullptr || awaited.claim.status.is_reserved || situation.insists_on_turn) return {};
  const bool is_deferred = only_reserves(awaited) && consumed_of(needs).size() == 1;
  if (!situation.is_turn_far && !is_deferred) return {};
  // The brief wait begins again after `defer`. So a grant that the operator has just recorded still starts the Job.
  return only_reserves(awaited) ? Step{Step::Kind::give_back, nullptr, held}
                                : Step{Step::Kind::defer, nullptr, &awaited};
}

/// A Job that waits for one grant gives back the others. One that insists keeps those that come before all that it
/// lacks, in the order of the needs. That order is the same for all Jobs, so no two wait for each other.
Step wait_for_grant(const KeptClaim& awaited, const std::vector<KeptClaim>& claims, const Requirements& needs,
                    const Situation& situation) {
  if (awaited.claim.status.phase == Phase::pending && awaited.job_priority != needs.options.priority)
    return {Step::Kind::reorder, nullptr, &awaited};
  if (!situation.has_waited) return {};
  if (awaited.kind->consumes() && has_prospects(awaited.claim)) return wait_for_turn(awaited, claims, needs, situation);
  const bool insists = situation.insists && has_prospects(awaited.claim);
  std::vector<bool> met;
  met.reserve(needs.all.size());
  for (const auto& need : needs.all) met.push_back(is_met(need, claims));
  const auto stages = stages_of(met, true);
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const Requirement& need = needs.all[i];
    if (!need.is_held()) continue;
    const auto* claim = claim_for(need, claims);
    if (claim != nullptr && claim->holds() && !(insists && stages[i] == RequirementStage::met))
      return {Step::Kind::give_back, nullptr, claim};
  }
  return {};
}

core::ReservationState reservation_of(const KeptClaim* kept, kube::WallTime now) {
  using core::ReservationState;
  if (kept == nullptr) return ReservationState::absent;
  if (kept->holds()) return kept->is_void(now) ? ReservationState::lost : ReservationState::granted;
  const bool asks = kept->claim.spec.intent == core::Intent::acquire;
  if (kept->claim.status.is_reserved) return asks ? ReservationState::confirmed : ReservationState::reserved;
  return asks && kept->claim.status.phase == Phase::pending ? ReservationState::lost : ReservationState::waiting;
}

/// Reserves the grants that soon become void. If all are reserved it takes them, so the Job must have its other needs
/// then.
Step take_together(const std::vector<KeptClaim>& claims, const Requirements& needs, const Situation& situation) {
  using Next = core::ReservationStep::Kind;
  if (const auto* awaited = awaited_claim(claims)) {
    if (const Step step = wait_for_grant(*awaited, claims, needs, situation); step.kind != Step::Kind::rest)
      return step;
  }
  const auto consumed = consumed_of(needs);
  std::vector<core::ReservationState> states;
  for (const Requirement& need : consumed) states.push_back(reservation_of(claim_for(need, claims), situation.now));
  const auto next = core::next_reservation_step(states, situation.waited, situation.yields);
  const Requirement& need = consumed[next.index];
  const KeptClaim* claim = claim_for(need, claims);
  switch (next.kind) {
    case Next::reserve: return {.kind = Step::Kind::ask, .need = &need, .intent = core::Intent::reserve};
    case Next::confirm: return {Step::Kind::confirm, nullptr, claim};
    case Next::drop: return drop_claim(*claim);
    case Next::yield: return {Step::Kind::yield, nullptr, claim};
    case Next::start: return {Step::Kind::start};
    case Next::wait: break;
  }
  return {.rest_for = next.wait_for};
}

/// A Job that has to wait shows itself to the older work that it may displace.
Step announce(const std::vector<KeptClaim>& claims, const Requirements& needs, const Situation& situation,
              bool only_overtaken = false) {
  for (const Requirement& need : needs.all) {
    if (only_overtaken && !need.is_overtaken) continue;
    if (situation.may_announce && need.has_ordered_work() && claim_for(need, claims) == nullptr)
      return {.kind = Step::Kind::ask, .need = &need, .intent = core::Intent::announce};
  }
  return {};
}

/// `lacked` is the first need that is not met, and is a grant.
Step take_in_order(const Requirement& lacked, const std::vector<KeptClaim>& claims, const Requirements& needs,
                   const Situation& situation) {
  if (const auto* awaited = awaited_claim(claims)) {
    const Step step = wait_for_grant(*awaited, claims, needs, situation);
    const bool is_queued = step.kind == Step::Kind::rest && situation.has_waited && has_prospects(awaited->claim);
    return is_queued ? announce(claims, needs, situation) : step;
  }
  if (!situation.is_first && std::ranges::none_of(claims, &KeptClaim::holds)) return announce(claims, needs, situation);
  const auto* claim = claim_for(lacked, claims);
  if (claim == nullptr) return {Step::Kind::ask, &lacked, nullptr};
  return claim->claim.stands_by() ? Step{Step::Kind::confirm, nullptr, claim} : Step{};
}

/// A Job that lacks a held grant waits for its reservations without any. Of equal Jobs only the first one keeps them.
Step reserve_first(const std::vector<KeptClaim>& claims, const Requirements& needs, const Situation& situation) {
  for (const auto& kept : claims) {
    if (is_held_grant(kept)) return {Step::Kind::give_back, nullptr, &kept};
    if (situation.follows_throttled && kept.claim.status.is_reserved) return drop_claim(kept);
  }
  if (const Step step = announce(claims, needs, situation); step.kind != Step::Kind::rest) return step;
  if (situation.follows_throttled && awaited_claim(claims) == nullptr) return {};
  return take_together(claims, needs, situation);
}

/// `lacked` is the first need that is not met, and is a held grant.
Step take_held(const Requirement& lacked, const std::vector<KeptClaim>& claims, const Requirements& needs,
               const Situation& situation) {
  // The Job has lost an earlier grant, so it could not use this one in time.
  for (const auto& kept : claims)
    if (kept.kind->consumes() && has_prospects(kept.claim) && !only_reserves(kept)) return drop_claim(kept);
  const bool has_turn = std::ranges::all_of(consumed_of(needs), [&claims](const Requirement& need) {
    const auto* kept = claim_for(need, claims);
    return kept != nullptr && !is_awaited(*kept);
  });
  if (situation.is_throttled && !competes_for_held(claims) && (!has_turn || situation.follows_throttled))
    return reserve_first(claims, needs, situation);
  const auto reserving = std::ranges::find_if(claims, only_reserves);
  if (reserving == claims.end()) return take_in_order(lacked, claims, needs, situation);
  if (const auto awaited = std::ranges::find_if(claims, awaits_held); awaited != claims.end()) {
    // A holder may wait for the reserved units, so they go back unless the grant comes at once.
    const bool is_ignored = !awaited->claim.status.acknowledged &&
                            situation.now >= awaited->requested_at.value_or(situation.now) + long_wait;
    return has_turn && !situation.has_waited && !is_ignored ? Step{} : drop_claim(*reserving);
  }
  if (!has_turn) return reserve_first(claims, needs, situation);
  const Step step = take_in_order(lacked, claims, needs, situation);
  return step.kind == Step::Kind::rest ? drop_claim(*reserving) : step;
}

Step go_on_waiting(const std::vector<KeptClaim>& claims, const Requirements& needs, const Situation& situation) {
  const auto lacked =
      std::ranges::find_if(needs.all, [&claims](const Requirement& need) { return !is_met(need, claims); });
  const bool has_all_others = lacked == needs.all.end() || lacked->kind->consumes();
  if (has_all_others && consumed_of(needs).size() > 1) return take_together(claims, needs, situation);
  // The operator deletes the claim of a void grant. The Job then asks again.
  const bool has_void = std::ranges::any_of(claims, [&](const KeptClaim& one) { return one.is_void(situation.now); });
  if (lacked == needs.all.end())
    return needs.all.empty() || has_void ? Step{} : Step{Step::Kind::start, nullptr, nullptr};
  if (lacked->is_held()) return take_held(*lacked, claims, needs, situation);
  if (lacked->kind->mode == Mode::granted) return take_in_order(*lacked, claims, needs, situation);
  // The newer Job may be deleted before this one can pass. So its primitive must judge this one now.
  const Step step = wait_to_pass(*lacked, claims);
  return step.kind != Step::Kind::rest ? step : announce(claims, needs, situation, /*only_overtaken=*/true);
}

}  // namespace

std::vector<RequirementStage> stages_of(const std::vector<bool>& met, bool has_waiting_claim) {
  std::vector<RequirementStage> stages;
  bool lacks_one = false;
  for (const bool is_there : met) {
    const RequirementStage if_lacked =
        lacks_one || has_waiting_claim ? RequirementStage::later : RequirementStage::next;
    const RequirementStage if_met = lacks_one ? RequirementStage::out_of_order : RequirementStage::met;
    stages.push_back(is_there ? if_met : if_lacked);
    lacks_one = lacks_one || !is_there;
  }
  return stages;
}

Step drop_claim(const KeptClaim& claim) {
  return {claim.holds() ? Step::Kind::spend : Step::Kind::remove, nullptr, &claim};
}

bool is_met(const Requirement& need, const std::vector<KeptClaim>& claims) {
  if (need.kind->mode == Mode::observed) return need.is_open;
  const auto* claim = claim_for(need, claims);
  if (claim == nullptr || claim->claim.metadata.deleting) return false;
  return is_answered_on_claim(need) ? claim->lets_pass() : need.is_open && !is_terminal(claim->claim.status.phase);
}

std::span<const Requirement> consumed_of(const Requirements& needs) {
  return {std::ranges::find_if(needs.all, [](const Requirement& need) { return need.kind->consumes(); }),
          needs.all.end()};
}

bool lacks_held(const std::vector<KeptClaim>& claims, const Requirements& needs) {
  return std::ranges::any_of(needs.all,
                             [&claims](const Requirement& need) { return need.is_held() && !is_met(need, claims); });
}

const KeptClaim* done_claim(const std::vector<KeptClaim>& claims, const Requirements& needs) {
  for (const auto& need : needs.all) {
    const auto* claim = claim_for(need, claims);
    if (claim != nullptr && is_done_already(claim->claim, *claim->kind)) return claim;
  }
  return nullptr;
}

const KeptClaim* awaited_claim(const std::vector<KeptClaim>& claims) {
  const auto found = std::ranges::find_if(claims, is_awaited);
  return found == claims.end() ? nullptr : &*found;
}

const KeptClaim* held_grant(const std::vector<KeptClaim>& claims) {
  const auto found = std::ranges::find_if(claims, is_held_grant);
  return found == claims.end() ? nullptr : &*found;
}

bool competes_for_held(const std::vector<KeptClaim>& claims) {
  return held_grant(claims) != nullptr || std::ranges::any_of(claims, awaits_held);
}

bool awaits_turn(const std::vector<KeptClaim>& claims) {
  const auto* awaited = awaited_claim(claims);
  return awaited != nullptr && awaited->kind->consumes() && has_prospects(awaited->claim) &&
         !awaited->claim.status.is_reserved;
}

bool reserves_without_held(const std::vector<KeptClaim>& claims, const Requirements& needs) {
  return lacks_held(claims, needs) && std::ranges::any_of(claims, only_reserves);
}

Step next_claim_step(const std::vector<KeptClaim>& claims, const Requirements& needs, const Situation& situation) {
  if (const auto step = drop_unneeded(claims, needs, situation.now); step.kind != Step::Kind::rest) return step;
  return go_on_waiting(claims, needs, situation);
}

}  // namespace konductor::jobs
