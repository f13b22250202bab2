#include "core/decision/reserving.hpp"

#include "core/decision/decision.hpp"

#include <algorithm>
#include <limits>
#include <utility>

namespace konductor::core {
namespace {

/// Microseconds between checks of reservations. A plugin does not say until when it would still grant a claim.
constexpr std::int64_t reservations_checked_after = 1'000'000;

/// Decides again without the waiting claims that are not `chosen`. The verdicts keep the claim indexes of `all`.
Result<Plan> decide_on_chosen(const KindDeclaration& kind, Observation all, const std::vector<bool>& chosen) {
  std::vector<ClaimFacts> claims;
  std::vector<std::size_t> indexes;
  for (std::size_t i = 0; i < all.claims.size(); ++i) {
    if (!chosen[i] && all.claims[i].state == ClaimState::waiting) continue;
    claims.push_back(all.claims[i]);
    indexes.push_back(i);
  }
  all.claims = claims;
  // Tell the plugin that no further claims wait, so that it does not ask to see them.
  all.left_out.waiting = 0;
  all.left_out.from = 0;
  auto plan = kind.decide(all);
  if (!plan) return plan;
  for (Verdict& verdict : plan->verdicts) verdict.claim = indexes[verdict.claim];
  return plan;
}

}  // namespace

/// Implements reservations with a plugin that only knows grants, by letting the plugin decide twice. A trial run treats
/// the reserving claims like all others. If the trial grants a reserving claim, a second run decides without the
/// reserving claims, and without the waiting claims that the trial did not grant.
///
/// Invariants:
/// 1. A claim is granted only if the trial has granted it too. The trial counts the reserved units as used, so no other
///    claim gets those units.
/// 2. The state in the result counts only real grants, because the state of a trial that has reserved units is
///    discarded. So a reservation that is given up needs no refund, and each decision computes the reservations again.
///
/// Example: a rate has 2 units left. The queue has the reserving claim R and then the claims A and B, each for one
/// unit. The trial grants R and A, and lets B wait. The second run sees only A, and grants it. In the result, R waits
/// as UnitsReserved, A is granted, B waits, and the state still has the one unit that R gets when it is confirmed.
Result<Plan> decide_with_reservations(const KindDeclaration& kind, const Observation& observation) {
  const auto reserving =
      kind.consumes() ? std::ranges::count(observation.claims, Intent::reserve, &ClaimFacts::intent) : 0;
  if (reserving == 0 || observation.max_grants == 0) return kind.decide(observation);

  // Step 1: a trial run with all claims. `max_grants` limits real grants only, so raise it for the reservations.
  Observation trial = observation;
  trial.max_grants = static_cast<std::uint32_t>(
      std::min<std::int64_t>(observation.max_grants + reserving, std::numeric_limits<std::uint32_t>::max()));
  auto plan = kind.decide(trial);
  if (!plan || plan->asks_for_claims()) return plan;
  // Step 2: turn each grant of a reserving claim into a wait.
  std::vector<bool> chosen(observation.claims.size());  // the claims that really get their grant
  bool has_reserved = false;
  for (Verdict& verdict : plan->verdicts) {
    // The plugin's message counts reserved units as used. Only a claim that is about to be denied gets a note on that.
    const bool will_be_denied = verdict.kind == VerdictKind::wait && observation.claims[verdict.claim].no_wait;
    if (has_reserved && will_be_denied && verdict.reason != exceeds_limit)
      verdict.message += "; this counts units that are reserved for other work";
    if (!is_grant(verdict)) continue;
    if (observation.claims[verdict.claim].intent == Intent::reserve) {
      has_reserved = true;
      verdict = {verdict.claim, VerdictKind::wait, units_reserved, "it is reserved until its work has all other needs"};
    } else {
      chosen[verdict.claim] = true;
    }
  }
  // The trial is the result if it has reserved nothing, and its grants are within the original `max_grants`.
  if (!has_reserved && std::ranges::count(chosen, true) <= observation.max_grants) return plan;

  // Step 3: the trial's state counts reserved units as consumed. Take grants, state and events from a run without them.
  auto real_plan = decide_on_chosen(kind, observation, chosen);
  if (!real_plan || real_plan->asks_for_claims()) return real_plan;
  std::erase_if(plan->verdicts, is_grant);
  std::erase_if(real_plan->verdicts, [&chosen](const Verdict& verdict) { return !chosen[verdict.claim]; });
  plan->verdicts.insert_range(plan->verdicts.begin(), real_plan->verdicts);
  plan->state = std::move(real_plan->state);
  plan->events = std::move(real_plan->events);
  const std::int64_t check_at = observation.now + reservations_checked_after;
  plan->look_again_at = std::min(plan->look_again_at.value_or(check_at), check_at);
  return plan;
}

}  // namespace konductor::core
