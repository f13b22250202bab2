#include "claims/turns.hpp"
#include "engine/kind_machine_impl.hpp"
#include "model/readiness.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::runtime {
namespace {

constexpr auto blocked_time = std::chrono::milliseconds{100};  // if the view lags longer, the claims are listed
constexpr auto shortest_look = std::chrono::milliseconds{5};   // limits a plugin that asks for a time in the past
constexpr auto stopped_look = std::chrono::milliseconds{250};  // limit if the decision was made for an earlier time
constexpr auto longest_look = std::chrono::hours{24};
constexpr auto takeover_time = std::chrono::seconds{30};  // a leader stores its decisions sooner, or no longer leads

}  // namespace

Obstacles KindMachine::Impl::obstacles_of(const Entry& entry, const Ledger& ledger, Now now) const {
  const auto& primitive = *entry.primitive;
  Obstacles obstacles;
  obstacles.resting = now.mono < entry.decisions.rest_until;
  obstacles.no_room = !context_.outbox.has_room(Urgency::grant);
  obstacles.stopped = breaches_.any() && !breaches_.why_stopped(entry.name).empty();
  obstacles.ledger_unreadable = !primitive.ledger_error.empty();
  obstacles.ledger_dropped = entry.status.not_stored == primitive.uid;
  obstacles.may_try_store = now.mono >= entry.status.store_again;
  obstacles.bindings_missing = true;  // assumed until the claims were checked
  policy_->add_obstacles(entry, ledger, now, obstacles);
  return obstacles;
}

void KindMachine::Impl::go_on(Entry& entry, const Ledger& ledger, Now now) {
  auto obstacles = obstacles_of(entry, ledger, now);
  while (true) {
    switch (next_step(obstacles)) {
      case Step::rest: return entry.wake_by(entry.decisions.rest_until);
      case Step::wait_for_room: return entry.wait_for_room(Urgency::grant, context_.outbox.more_room_at());
      case Step::say_stopped:
        return status_.refuse(entry, ledger, {plugin_quarantined, breaches_.why_stopped(entry.name)}, now);
      case Step::say_unreadable:
        return status_.refuse(entry, ledger, {ledger_unreadable, entry.primitive->ledger_error}, now);
      case Step::say_dropped:
        entry.wake_by(entry.status.store_again);
        return status_.refuse(entry, ledger, {ledger_dropped, ledger_not_stored()}, now);
      case Step::store_ledger: return status_.store_ledger(entry, ledger, now);
      case Step::renew_view: return renew_view(entry, now);
      case Step::bind_claims:
        if (!bind_claims(entry, ledger, now)) return;
        policy_->add_obstacles(entry, ledger, now, obstacles);
        obstacles.bindings_missing = false;
        break;
      case Step::wait_for_answers: return;
      case Step::decide: return decide(entry, ledger, now);
    }
  }
}

void KindMachine::Impl::renew_view(Entry& entry, Now now) {
  auto& blocked_since = entry.view.blocked_since;
  if (!blocked_since) blocked_since = now.mono;
  if (const auto at = *blocked_since + blocked_time; now.mono < at) return entry.wake_by(at);
  blocked_since = now.mono;
  context_.list_claims(entry, {now.server});
}

/// Binds waiting claims to the UID of their primitive. Returns false if a decision has to wait for that.
bool KindMachine::Impl::bind_claims(Entry& entry, const Ledger& ledger, Now now) {
  entry.view.blocked_since.reset();
  entry.decisions.rest(entry.bindings.claims.size(), now.mono);
  if (policy_->bind_claims(entry, ledger, now)) return true;
  if (const auto why = policy_->why_not_bound(entry, ledger)) status_.refuse(entry, ledger, *why, now);
  return false;
}

Result<Decision> KindMachine::Impl::decide_at(WallTime time, const Entry& entry, const Ledger& ledger, Now now) const {
  const auto observed = context_.observed.shown_to(entry.name);
  const bool withheld = context_.withholding.is_active(now.mono);
  const auto room = withheld ? 0 : room_in(ledger, context_.settings.batch);
  std::map<std::string, std::int64_t> kept;
  const auto held = held_elsewhere(context_.claims, entry.name, ledger);
  for (const auto& [ns, units] : kept_units(ledger, held)) kept.emplace(ns + "/deleted", units);
  const bool takes_turns = entry.primitive->takes_turns && context_.kind.offers_fairness();
  const auto& by_age = context_.claims.of(entry.name);
  const auto by_turn = takes_turns ? in_turn(by_age, ledger.served) : ClaimView::Ordered{};
  const DecisionInput input{
      .kind = context_.kind,
      .primitive = *entry.primitive,
      .claims = takes_turns ? by_turn : by_age,
      .ledger = ledger,
      .max_grants = static_cast<std::uint32_t>(room),
      .max_claims = context_.settings.max_claims,
      .first_claims = context_.settings.first_claims,
      .now = time,
      .observed = observed,
      .kept = std::move(kept),
      .may_be_served = [&](const KnownClaim& known) { return may_be_served(*policy_, known, *entry.primitive); },
      .deadline = [&](const KnownClaim& known) -> std::int64_t {
        if (!holds(known.claim.phase)) return 0;
        const auto left = known.notes.seen.stamp + context_.term_of(known.claim, entry.primitive).ttl - now.mono;
        return (now.server + left).time_since_epoch().count();
      }};
  return context_.kind.sees_first && !takes_turns ? decide_on_first(input, context_.claims) : runtime::decide(input);
}

void KindMachine::Impl::decide(Entry& entry, const Ledger& ledger, Now now) {
  const auto decide_by = [&](WallTime time) { return decide_at(time, entry, ledger, now); };
  const auto time = policy_->decision_time(entry, now);
  const auto decision = policy_->decide(entry, time, decide_by);
  ++context_.journal.counters.decisions;
  entry.decisions.rest(decision ? decision->looked_at : context_.claims.of(entry.name).size(), now.mono);
  if (!decision) return explain_no_decision(entry, ledger, decision.error(), now);
  if (!policy_->must_list(entry, *decision, decide_by, now)) return carry_out(entry, ledger, *decision, now);
  if (!entry.view.unlisted.empty() && entry.requests.retry.failures >= many_failures)
    status_.refuse(entry, ledger,
                   {"ClaimsNotListed",
                    fmt::format("the timeout is over, but the operator cannot list the claims that arrived in time: {}",
                                entry.view.unlisted)},
                   now);
  context_.list_claims(entry, {std::max(time, now.server)});
}

void KindMachine::Impl::explain_no_decision(Entry& entry, const Ledger& ledger, const Error& error, Now now) {
  if (error.code == Errc::invalid) return status_.refuse(entry, ledger, {invalid_spec, error.detail}, now);
  breaches_.add(entry.name, error);
  const auto why = breaches_.why_stopped(entry.name);
  context_.journal.log(Journal::Level::error, "quarantined: " + why);
  if (breaches_.stops_kind()) primitives_.wake_all();
  status_.refuse(entry, ledger, {plugin_quarantined, why}, now);
}

void KindMachine::Impl::carry_out(Entry& entry, const Ledger& ledger, const Decision& decision, Now now) {
  const auto& plan = decision.plan;
  if (!follow_needs(entry, plan.needs, now)) return;
  entry.decisions.holding = decision.holding + decision.grants;
  entry.decisions.waiting = decision.waiting - std::min(decision.waiting, decision.grants);
  if (plan.look_again_at) {
    const auto present = now.server.time_since_epoch().count();
    const auto in = Duration{std::max(*plan.look_again_at, present) - present};
    // A decision for an earlier time would be repeated at once. It need not be repeated often, because the event that
    // ends the delay also causes a new decision.
    const auto shortest = decision.now < now.server ? stopped_look : shortest_look;
    entry.wake_by(now.mono + std::clamp<Duration>(in, shortest, longest_look));
  }
  const bool state_changes = status_.record(entry, ledger, decision, now);
  policy_->answer(entry, decision, state_changes, now);
}

/// A standby makes decisions only to learn which objects they want to see. So it already sees them when it takes over.
/// It also has the last states of objects that were deleted shortly before, because the old leader may not have stored
/// its decision about them.
void KindMachine::Impl::observe_as_standby(Now now) {
  const auto& kind = context_.kind;
  auto& observed = context_.observed;
  if (kind.mode != Mode::observed && kind.observes.empty()) return;
  if (now.mono >= takeover_.noted + takeover_time) {
    observed.forget_gone(takeover_.moment);
    takeover_ = {observed.moment(), now.mono};
  }
  for (auto& [name, known] : primitives_.entries()) {
    if (!std::exchange(known.dirty, false)) continue;
    if (!known.primitive || known.primitive->deleting) {
      observed.forget(name);
      continue;
    }
    const auto& primitive = *known.primitive;
    const Ledger ledger = primitive.ledger.value_or(Ledger{0, primitive.resource_version, {}});
    const auto time = plan_time(primitive, now.server);
    const auto decision = decide_at(time, known, resolved(ledger, context_.ledger_view(known)), now);
    if (decision) observed.want(name, decision->plan.needs);
  }
}

/// Starts watches for the objects that the plan asks for. Returns false if some of them are not known yet. The plan is
/// then not carried out, and the plugin decides again once they are known.
bool KindMachine::Impl::follow_needs(Entry& entry, const std::vector<Need>& needs, Now now) {
  auto& observed = context_.observed;
  const auto left_out = observed.left_out();
  const bool changed = observed.want(entry.name, needs);
  look_again(observed.take_moved());
  if (observed.left_out() > left_out) {
    context_.journal.log(Journal::Level::warning, kube::to_string(entry.name) + ": asks to see more than the " +
                                                      std::to_string(context_.settings.watches) +
                                                      " watches of this kind");
  }
  auto& pending = entry.decisions.needs;
  const auto next = pending.after_decision(changed, observed.is_unanswered(entry.name), now.mono);
  if (next == PendingNeeds::Next::wait) entry.wake_by(pending.until());
  if (next == PendingNeeds::Next::decide_again) entry.dirty = true;
  return next == PendingNeeds::Next::carry_out;
}

}  // namespace konductor::runtime
