#include "jobs/claims/claim_step.hpp"

#include "core/model/reservation.hpp"
#include "core/model/unknown_field.hpp"

#include <algorithm>

// next_claim_step() first drops the claims that the workload cannot use (drop_unneeded). Then advance() chooses a
// strategy by the first requirement that is not met:
// - wait_outside(): the workload waits for a primitive to open, and holds no grant meanwhile.
// - take_held(): the workload requests a held grant. A throttled workload first reserves its consumed grants.
// - take_in_order(): the workload requests one grant, and waits for that grant before it requests the next one.
// - take_together(): the workload reserves several consumed grants, and then confirms all of them.
//
// No two workloads wait for each other, because a workload that has to wait gives back at least the held grants that
// come later in the fixed order. It may request them in any order.
//
// Example: a Job needs the locks A and B, and B is taken. The steps are `create_claim` for A and then for B. When the
// Job has waited two seconds for B, `give_back` and `remove` free A. Once B is granted, `create_claim` requests A
// again, and `start` follows.
namespace konductor::jobs {
namespace {

using core::Mode;
using core::Phase;

/// The operator normally denies a claim for another namespace after 30 s. A denied claim is kept until it has this age,
/// so that an operator that denies at once causes no tight loop.
constexpr auto min_denied_claim_age = std::chrono::seconds{10};

Step step_for_claim(Step::Kind kind, const ManagedClaim& claim) {
  return {kind, /*requirement=*/nullptr, &claim};
}

/// A claim that was denied for its namespace is dropped too, so that a new claim waits until the primitive allows that
/// namespace.
Step drop_unneeded(const Claims& claims, const Requirements& requirements, kube::WallTime now) {
  for (const auto& managed : claims) {
    const auto& claim = managed.claim;
    const auto requirement =
        std::ranges::find_if(requirements.all, [&](const auto& wanted) { return is_for(managed, wanted); });
    const bool is_refused = claim.status.phase == Phase::denied && claim.status.reason == core::not_available &&
                            now >= kube::WallTime{kube::Duration{claim.metadata.created}} + min_denied_claim_age;
    const bool is_unwanted = requirement == requirements.all.end();
    const bool has_lapsed = managed.kind->consumes() && claim.status.phase == Phase::expired;  // an expired reservation
    if (is_unwanted || is_refused || has_lapsed || claim.status.phase == Phase::revoking) return drop_claim(managed);
    // Konductor cannot fail a Pod (is_irrevocable). So the Pod asks again when the primitive's spec has changed.
    const bool is_useless = is_terminal(claim.status.phase) || managed.would_expire();
    if (requirement->is_irrevocable && is_useless && managed.spec_version != requirement->spec_version())
      return drop_claim(managed);
    if (requirement->is_overtaken && !claim.spec.is_overtaken && claim.status.phase == Phase::pending)
      return step_for_claim(Step::Kind::mark_overtaken, managed);
  }
  return {};
}

Step wait_to_pass(const Requirement& requirement, const Claims& claims) {
  // After a change of its spec the primitive may reopen in a moment, so waiting claims keep their positions.
  const bool keeps_position = requirement.watched != nullptr && requirement.watched->state.is_stale;
  for (const auto& managed : claims) {
    const auto& claim = managed.claim;
    // wait_outside() creates such a claim on purpose while the workload waits, so that claim stays.
    const bool records_overtaking = claim.spec.intent == core::Intent::announce && claim.spec.is_overtaken;
    const bool may_stay = keeps_position || records_overtaking;
    const bool takes_units = managed.holds() || claim.status.is_reserved;
    if (managed.kind->mode == Mode::granted && (takes_units || !may_stay)) return drop_claim(managed);
  }
  if (requirement.is_own()) return requirement.is_current() ? Step{} : Step{Step::Kind::write_primitive, &requirement};
  // Only a primitive that counts claims needs one from this workload in order to open. In the workload's namespace, the
  // claim is created only when the primitive's UID is known, because the claim may name that UID as its owner. In
  // another namespace, the operator answers on the claim (is_decided_on_claim), so no UID is needed.
  const bool may_ask =
      requirement.kind->mode == Mode::counted && (is_decided_on_claim(requirement) || requirement.primitive_uid);
  if (!may_ask || claim_for(requirement, claims) != nullptr) return {};
  return {Step::Kind::create_claim, &requirement};
}

/// Returns whether the claim is pending, and only has to wait to be granted.
bool is_grantable(const core::Claim& claim) {
  return claim.status.phase == Phase::pending && claim.status.reason != core::exceeds_limit &&
         claim.status.reason != core::unknown_field && claim.status.reason != core::not_available &&
         claim.status.reason != core::cannot_decide && !claim.status.reason.ends_with(core::not_found_suffix);
}

/// Returns whether the claim asks for a grant or a reservation, and does not have it. That includes an ended claim.
bool is_awaited(const ManagedClaim& managed) {
  return managed.kind->mode == Mode::granted && !managed.holds() && !managed.claim.stands_by();
}

bool awaits_held(const ManagedClaim& managed) {
  return is_awaited(managed) && !managed.kind->consumes();
}

bool is_held_grant(const ManagedClaim& managed) {
  return managed.holds() && !managed.kind->consumes();
}

/// Returns true whether or not the claim's units are set aside already.
bool only_reserves(const ManagedClaim& managed) {
  return managed.claim.spec.intent == core::Intent::reserve && is_grantable(managed.claim);
}

/// A consumed grant becomes available as time passes, so waiting for it cannot deadlock. The workload therefore keeps
/// its held grants unless the wait is long. In a long wait, the workload turns its claim into a reservation, and gives
/// the held grants back.
Step wait_for_consumed_grant(const ManagedClaim& awaited, const Claims& claims, const Requirements& requirements,
                             const StepContext& context) {
  const auto* held = held_grant(claims);
  if (held == nullptr || awaited.claim.status.is_reserved || context.insists_while_throttled) return {};
  // With a single consumed grant, a claim reserves only because the workload was throttled, so the wait is long. With
  // several consumed grants, take_together() reserves in any case.
  const bool is_deferred = only_reserves(awaited) && consumed_of(requirements).size() == 1;
  if (!context.expects_long_wait && !is_deferred) return {};
  // `give_back` follows `defer` only after another wait, so a grant that is under way still starts the workload.
  if (only_reserves(awaited)) return step_for_claim(Step::Kind::give_back, *held);
  return step_for_claim(Step::Kind::defer, awaited);
}

Step wait_for_grant(const ManagedClaim& awaited, const Claims& claims, const Requirements& requirements,
                    const StepContext& context) {
  const bool has_wrong_priority = !awaited.imposed && awaited.workload_priority != requirements.options.priority;
  if (awaited.claim.status.phase == Phase::pending && has_wrong_priority)
    return step_for_claim(Step::Kind::set_priority, awaited);
  if (!context.has_waited) return {};
  if (awaited.kind->consumes() && is_grantable(awaited.claim))
    return wait_for_consumed_grant(awaited, claims, requirements, context);
  const auto* grant = grant_to_give_back(awaited, claims, requirements, context);
  return grant == nullptr ? Step{} : step_for_claim(Step::Kind::give_back, *grant);
}

/// `managed` is null if there is no claim.
core::ReservationState reservation_of(const ManagedClaim* managed, kube::WallTime now) {
  using core::ReservationState;
  if (managed == nullptr) return ReservationState::absent;
  if (managed->holds()) return managed->is_grant_expired(now) ? ReservationState::lost : ReservationState::granted;
  const bool asks = managed->claim.spec.intent == core::Intent::acquire;
  if (managed->claim.status.is_reserved) return asks ? ReservationState::confirmed : ReservationState::reserved;
  // A pending claim that asks for its grant without reserved units is `lost`, so it is dropped and then reserves again.
  return asks && managed->claim.status.phase == Phase::pending ? ReservationState::lost : ReservationState::waiting;
}

/// Reserves several short-lived grants, then confirms them together. All other requirements must be met by then.
Step take_together(const Claims& claims, const Requirements& requirements, const StepContext& context) {
  using Next = core::ReservationStep::Kind;
  if (const auto* awaited = awaited_claim(claims)) {
    if (const Step step = wait_for_grant(*awaited, claims, requirements, context); step.kind != Step::Kind::none)
      return step;
  }
  const auto consumed = consumed_of(requirements);
  std::vector<core::ReservationState> states;
  for (const auto& item : consumed) states.push_back(reservation_of(claim_for(item, claims), context.now));
  const auto closing = std::ranges::count_if(consumed, [](const auto& item) { return item.kind->closes; });
  const auto next =
      core::next_step_with_closing(states, static_cast<std::size_t>(closing), context.waited, context.yields);
  const auto claim = [&] { return claim_for(consumed[next.index], claims); };
  switch (next.kind) {
    case Next::start: return {Step::Kind::start};
    case Next::wait: return {.requeue_after = next.wait_for};
    case Next::reserve:
      return {.kind = Step::Kind::create_claim, .requirement = &consumed[next.index], .intent = core::Intent::reserve};
    case Next::confirm: return step_for_claim(Step::Kind::confirm, *claim());
    case Next::drop: return drop_claim(*claim());
    case Next::yield: return step_for_claim(Step::Kind::yield, *claim());
  }
  return {};
}

Step announce(const Claims& claims, const Requirements& requirements, bool only_overtaken = false) {
  for (const Requirement& requirement : requirements.all) {
    if (only_overtaken && !requirement.is_overtaken) continue;
    if (requirement.has_ordered_work() && claim_for(requirement, claims) == nullptr)
      return {.kind = Step::Kind::create_claim, .requirement = &requirement, .intent = core::Intent::announce};
  }
  return {};
}

/// The workload has the lock for which it had to wait, and that lock is idle until the others come. So it requests them
/// without waiting for each answer.
Step ask_ahead(const ManagedClaim& awaited, const Claims& claims, const Requirements& requirements,
               const StepContext& context) {
  const bool is_unanswered = awaits_held(awaited) && !awaited.claim.status.acknowledged && !context.has_waited;
  if (!is_unanswered || context.is_starved || !context.has_queued || held_grant(claims) == nullptr) return {};
  for (const Requirement& requirement : requirements.all)
    if (requirement.is_held() && claim_for(requirement, claims) == nullptr)
      return {Step::Kind::create_claim, &requirement};
  return {};
}

/// `missing` is the unmet requirement for a grant that comes next.
Step take_in_order(const Requirement& missing, const Claims& claims, const Requirements& requirements,
                   const StepContext& context) {
  const bool holds_nothing = std::ranges::none_of(claims, &ManagedClaim::holds);
  if (const Step step = context.announces_first ? announce(claims, requirements) : Step{};
      step.kind != Step::Kind::none)
    return step;
  if (const auto* awaited = awaited_claim(claims)) {
    // The claim would get the lock that a workload ahead is giving back, and would have to give it back too.
    if (context.is_misplaced && holds_nothing) return drop_claim(*awaited);
    if (const Step step = ask_ahead(*awaited, claims, requirements, context); step.kind != Step::Kind::none)
      return step;
    const Step step = wait_for_grant(*awaited, claims, requirements, context);
    // An announcement costs two more writes, so the workload announces itself only if it really has to wait.
    const bool is_queued = step.kind == Step::Kind::none && context.has_waited && is_grantable(awaited->claim);
    return is_queued ? announce(claims, requirements) : step;
  }
  if (!context.may_ask && holds_nothing) return announce(claims, requirements);
  if (context.awaits_rival) return {};
  const auto* claim = claim_for(missing, claims);
  if (claim == nullptr) return {Step::Kind::create_claim, &missing};
  return claim->claim.stands_by() ? step_for_claim(Step::Kind::confirm, *claim) : Step{};
}

/// A throttled workload reserves without any held grant. Of those with equal requirements, only the first may reserve.
Step reserve_first(const Claims& claims, const Requirements& requirements, const StepContext& context) {
  for (const auto& managed : claims) {
    if (is_held_grant(managed)) return step_for_claim(Step::Kind::give_back, managed);
    if (context.follows_throttled && managed.claim.status.is_reserved) return drop_claim(managed);
  }
  if (const Step step = announce(claims, requirements); step.kind != Step::Kind::none) return step;
  if (context.follows_throttled && awaited_claim(claims) == nullptr) return {};
  return take_together(claims, requirements, context);
}

/// `missing` is the unmet requirement for a held grant that comes next.
Step take_held(const Requirement& missing, const Claims& claims, const Requirements& requirements,
               const StepContext& context) {
  // The workload has lost a held grant, so it could not use a consumed grant before that expires.
  for (const auto& managed : claims)
    if (managed.kind->consumes() && is_grantable(managed.claim) && !only_reserves(managed)) return drop_claim(managed);
  const bool has_reservations = std::ranges::all_of(consumed_of(requirements), [&](const auto& requirement) {
    const auto* managed = claim_for(requirement, claims);
    return managed != nullptr && !is_awaited(*managed);
  });
  const bool may_request_held = has_reservations && !context.follows_throttled;
  if (context.is_throttled && !competes_for_held(claims) && !may_request_held)
    return reserve_first(claims, requirements, context);
  const auto reserving = std::ranges::find_if(claims, only_reserves);
  if (reserving == claims.end()) return take_in_order(missing, claims, requirements, context);
  if (const auto awaited = std::ranges::find_if(claims, awaits_held); awaited != claims.end()) {
    // The workload reserves units and waits for a held grant, whose present holder may be waiting for those units. So
    // the workload drops the reservation, unless the held grant comes at once.
    const bool is_operator_silent =
        !awaited->claim.status.acknowledged && context.now >= awaited->requested_at.value_or(context.now) + long_wait;
    const bool may_come_at_once = !context.has_waited && !is_operator_silent;
    return has_reservations && may_come_at_once ? Step{} : drop_claim(*reserving);
  }
  if (!has_reservations) return reserve_first(claims, requirements, context);
  // All units are reserved. Ask for the held grant, or free the units if the workload cannot ask now.
  const Step step = take_in_order(missing, claims, requirements, context);
  return step.kind == Step::Kind::none ? drop_claim(*reserving) : step;
}

/// An overtaken workload records that fact on a claim while it waits to pass, because the newer workload may be deleted
/// before this one can pass.
Step wait_outside(const Requirement& requirement, const Claims& claims, const Requirements& requirements) {
  const Step step = wait_to_pass(requirement, claims);
  return step.kind != Step::Kind::none ? step : announce(claims, requirements, /*only_overtaken=*/true);
}

/// Returns the requirement to wait for while a primitive is closed, or null if no primitive is closed.
const Requirement* awaited_while_closed(const Requirements& requirements) {
  const auto closed = std::ranges::find_if(requirements.all, &Requirement::is_closed);
  if (closed == requirements.all.end()) return nullptr;
  // An own primitive is written at once, because the objects that it must see may be deleted before the opening.
  for (const Requirement& requirement : requirements.all)
    if (requirement.is_own() && !requirement.is_current()) return &requirement;
  return &*closed;
}

/// Returns whether the workload is using up units, on the strength of fresh grants of all primitives that have closed
/// since. It then starts, so that these units are not wasted.
bool is_past_closing(const Claims& claims, const Requirements& requirements, kube::WallTime now) {
  using enum core::ReservationState;
  bool uses_units = false;
  for (const Requirement& requirement : consumed_of(requirements)) {
    const auto state = reservation_of(claim_for(requirement, claims), now);
    if (requirement.kind->closes ? state != granted : state == lost) return false;
    if (!requirement.kind->closes && (state == confirmed || state == granted)) uses_units = true;
  }
  return uses_units && !lacks_held(claims, requirements);
}

Step advance(const Claims& claims, const Requirements& requirements, const StepContext& context) {
  if (const auto* awaited = awaited_while_closed(requirements);
      awaited != nullptr && !is_past_closing(claims, requirements, context.now))
    return wait_outside(*awaited, claims, requirements);
  const auto missing = std::ranges::find_if(requirements.all, [&](const auto& item) { return !is_met(item, claims); });
  const bool lacks_only_consumed = missing == requirements.all.end() || missing->kind->consumes();
  if (context.is_paced && std::ranges::none_of(claims, [](const auto& managed) { return managed.kind->consumes(); }))
    return {};
  if (lacks_only_consumed && consumed_of(requirements).size() > 1) return take_together(claims, requirements, context);
  // The operator deletes the claim of an expired grant. The workload then asks again.
  const bool has_expired =
      std::ranges::any_of(claims, [&](const auto& claim) { return claim.is_grant_expired(context.now); });
  // A workload has no requirements if it is invalid, is stopped, or is not for Konductor, so it must not be started.
  if (missing == requirements.all.end())
    return requirements.all.empty() || has_expired ? Step{} : Step{Step::Kind::start};
  if (missing->is_held())
    return take_held(context.first_choice != nullptr ? *context.first_choice : *missing, claims, requirements, context);
  if (missing->kind->mode == Mode::granted) return take_in_order(*missing, claims, requirements, context);
  return wait_outside(*missing, claims, requirements);
}

}  // namespace

std::vector<RequirementStage> stages_of(const std::vector<bool>& met, bool has_waiting_claim) {
  std::vector<RequirementStage> stages;
  bool has_unmet = false;
  for (const bool is_met_now : met) {
    using Stage = RequirementStage;
    if (is_met_now) {
      stages.push_back(has_unmet ? Stage::out_of_order : Stage::met);
    } else {
      stages.push_back(has_unmet || has_waiting_claim ? Stage::later : Stage::next);
      has_unmet = true;
    }
  }
  return stages;
}

/// A workload that insists keeps the grants that come before its first unmet requirement. So does one that waits
/// briefly. That one also keeps a key that it shares with its peers, because they would only take the key and wait too.
const ManagedClaim* grant_to_give_back(const ManagedClaim& awaited, const Claims& claims,
                                       const Requirements& requirements, const StepContext& context) {
  if (!context.has_waited) return nullptr;
  // A workload does not keep grants for a claim that cannot be granted by waiting alone.
  const bool keeps_earlier = (context.insists || context.waits_briefly) && is_grantable(awaited.claim);
  const bool keeps_keys = context.waits_briefly && context.has_peers;
  std::vector<bool> met;
  met.reserve(requirements.all.size());
  for (const auto& requirement : requirements.all) met.push_back(is_met(requirement, claims));
  const auto stages = stages_of(met, /*has_waiting_claim=*/true);
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const Requirement& requirement = requirements.all[i];
    if (!requirement.is_held() || (keeps_keys && requirement.fields.contains(requirement.kind->identity_field)))
      continue;
    const auto* claim = claim_for(requirement, claims);
    if (claim != nullptr && claim->holds() && !(keeps_earlier && stages[i] == RequirementStage::met)) return claim;
  }
  return nullptr;
}

Step drop_claim(const ManagedClaim& claim) {
  // A grant is first marked as spent on the workload, so that no replica starts the workload with it.
  return step_for_claim(claim.holds() ? Step::Kind::mark_spent : Step::Kind::remove, claim);
}

bool is_met(const Requirement& requirement, const Claims& claims) {
  if (requirement.kind->mode == Mode::observed) return requirement.is_open;
  const auto* claim = claim_for(requirement, claims);
  if (claim == nullptr || claim->claim.metadata.deleting) return false;
  if (is_decided_on_claim(requirement)) return claim->lets_pass();
  return requirement.is_open && !is_terminal(claim->claim.status.phase);
}

std::span<const Requirement> consumed_of(const Requirements& requirements) {
  return {std::ranges::find_if(requirements.all, &Requirement::is_consumed), requirements.all.end()};
}

bool waits_outside(const Claims& claims, const Requirements& requirements) {
  return std::ranges::any_of(requirements.all, [&](const auto& item) {
    return item.is_closed() || (item.kind->mode != Mode::granted && !is_met(item, claims));
  });
}

bool lacks_held(const Claims& claims, const Requirements& requirements) {
  return std::ranges::any_of(requirements.all,
                             [&](const auto& item) { return item.is_held() && !is_met(item, claims); });
}

std::optional<kube::Duration> time_to_give_up(const Claims& claims, const Requirements& requirements) {
  // The operator may answer a claim a moment before it grants the claim, or opens the primitive.
  constexpr kube::Duration moment = std::chrono::seconds{1};
  // A new own primitive may watch objects that satisfy it for about ten seconds, in case they are being replaced.
  constexpr kube::Duration settling_time = std::chrono::seconds{15};
  for (const Requirement& requirement : requirements.all) {
    if (is_met(requirement, claims)) continue;
    const bool is_stale = requirement.watched != nullptr && requirement.watched->state.is_stale;
    if (is_stale) continue;
    if (requirement.is_closed()) return moment;
    const auto* managed = claim_for(requirement, claims);
    if (requirement.is_own()) {
      if (requirement.is_current()) return settling_time;
    } else if (is_decided_on_claim(requirement)) {
      if (managed != nullptr && managed->claim.status.acknowledged && !managed->claim.stands_by()) return moment;
    } else {
      // A primitive that counts claims may open by this workload's claim.
      const bool will_ask = requirement.kind->mode == Mode::counted && requirement.primitive_uid;
      if (managed != nullptr || !will_ask) return moment;
    }
  }
  return std::nullopt;
}

const ManagedClaim* done_claim(const Claims& claims, const Requirements& requirements) {
  for (const auto& requirement : requirements.all) {
    const auto* claim = claim_for(requirement, claims);
    if (claim != nullptr && is_done_already(claim->claim, *claim->kind)) return claim;
  }
  return nullptr;
}

const ManagedClaim* awaited_claim(const Claims& claims) {
  const auto found = std::ranges::find_if(claims, is_awaited);
  return found == claims.end() ? nullptr : &*found;
}

const Requirement* awaited_lock(const Claims& claims, const Requirements& requirements) {
  const auto* awaited = awaited_claim(claims);
  if (awaited == nullptr || awaited->kind->consumes() || !is_grantable(awaited->claim)) return nullptr;
  const auto found = std::ranges::find_if(requirements.all, [&](const auto& item) { return is_for(*awaited, item); });
  return found == requirements.all.end() ? nullptr : &*found;
}

const ManagedClaim* held_grant(const Claims& claims) {
  const auto found = std::ranges::find_if(claims, is_held_grant);
  return found == claims.end() ? nullptr : &*found;
}

bool competes_for_held(const Claims& claims) {
  return held_grant(claims) != nullptr || std::ranges::any_of(claims, awaits_held);
}

bool awaits_consumed_grant(const Claims& claims) {
  const auto* awaited = awaited_claim(claims);
  return awaited != nullptr && awaited->kind->consumes() && is_grantable(awaited->claim) &&
         !awaited->claim.status.is_reserved;
}

bool reserves_without_held(const Claims& claims, const Requirements& requirements) {
  return lacks_held(claims, requirements) && std::ranges::any_of(claims, only_reserves);
}

Step next_claim_step(const Claims& claims, const Requirements& requirements, const StepContext& context) {
  if (const auto step = drop_unneeded(claims, requirements, context.now); step.kind != Step::Kind::none) return step;
  return advance(claims, requirements, context);
}

}  // namespace konductor::jobs
