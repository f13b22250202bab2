#include "operator/primitives/decider.hpp"

#include "core/decision/future_state.hpp"
#include "core/decision/turns.hpp"
#include "core/model/readiness.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::engine {
namespace {

constexpr auto shortest_look = std::chrono::milliseconds{5};   // limits a plugin that asks for a time in the past
constexpr auto stopped_look = std::chrono::milliseconds{250};  // limit if the decision was made for an earlier time
constexpr auto longest_look = std::chrono::hours{24};
constexpr auto unavailable_look = std::chrono::milliseconds{500};
constexpr const char* plugin_unavailable = "PluginUnavailable";  // reason of the condition Ready
constexpr auto takeover_time = std::chrono::seconds{30};  // a leader stores its decisions sooner, or no longer leads

}  // namespace

Obstacles Decider::obstacles_of(const Entry& entry, kube::Now now) const {
  return {.resting = now.mono < entry.rest_until(),
          .no_room = !use_.outbox.has_room(Urgency::grant),
          .stopped = use_.breaches.any() && !use_.breaches.why_stopped(entry.name).empty(),
          .ledger_unreadable = !entry.primitive->ledger_error.empty()};
}

void Decider::hold_back(Entry& entry, const core::Ledger* ledger, Step step, kube::Now now) {
  if (step == Step::rest) return entry.wake_by(entry.rest_until());
  if (step == Step::wait_for_room) return entry.wait_for_room(Urgency::grant, use_.outbox.more_room_at());
  if (step == Step::say_stopped)
    return use_.status.refuse(entry, ledger, {core::plugin_quarantined, use_.breaches.why_stopped(entry.name)}, now);
  use_.status.refuse(entry, ledger, {core::ledger_unreadable, entry.primitive->ledger_error}, now);
}

UnknownFields::Findings Decider::check_fields(Entry& entry, const core::Ledger* ledger,
                                              const std::function<UnknownFields::Role(const core::Claim&)>& role_of,
                                              kube::Now now) {
  auto findings = use_.fields.look_at(entry, role_of, now.mono);
  if (findings.stop && !findings.stop->empty())
    use_.status.refuse(entry, ledger, {core::unknown_field, *findings.stop}, now);
  return findings;
}

Result<core::Decision> Decider::decide_at(kube::WallTime time, const Entry& entry, const Scope& scope,
                                          kube::Now now) const {
  const auto observed = use_.observed.shown_to(entry.name, time);
  const auto room = scope.withholds_grants ? 0 : core::room_in(scope.ledger, use_.settings.batch);
  const bool takes_turns = entry.primitive->takes_turns && use_.kind.offers_fairness();
  const auto& by_age = use_.claims.of(entry.name);
  const auto by_turn = takes_turns ? core::in_turn(by_age, scope.ledger.served) : core::ClaimView::Ordered{};
  const core::DecisionInput input{
      .kind = use_.kind,
      .primitive = *entry.primitive,
      .claims = takes_turns ? by_turn : by_age,
      .ledger = scope.ledger,
      .max_grants = static_cast<std::uint32_t>(room),
      .max_claims = use_.settings.max_claims,
      .first_claims = use_.settings.first_claims,
      .now = time,
      .observed = observed,
      .kept = scope.kept,
      .may_be_served =
          [&](const core::KnownClaim& known) {
            return !known.is_ending() && scope.is_for(known.claim) && !use_.fields.hides(known.claim);
          },
      .deadline = [&](const core::KnownClaim& known) -> std::int64_t {
        if (!core::holds(known.claim.status.phase)) return 0;
        const auto left = known.notes.seen.stamp + use_.terms.term_of(known.claim, entry.primitive).ttl - now.mono;
        return (now.server + left).time_since_epoch().count();
      }};
  auto decision =
      use_.kind.sees_first && !takes_turns ? core::decide_on_first(input, use_.claims) : core::decide(input);
  if (decision) core::explain_future_state(decision->plan, use_.kind, *entry.primitive, now.server);
  return decision;
}

bool Decider::accept(Entry& entry, const core::Ledger* ledger, const Result<core::Decision>& decision, kube::Now now) {
  ++use_.journal.counters.decisions;
  entry.rest(decision ? decision->looked_at : use_.claims.of(entry.name).size(), now.mono);
  if (decision) {
    unavailable_.clear();
    return true;
  }
  const auto& error = decision.error();
  if (error.code == Errc::unavailable) {
    if (std::exchange(unavailable_, error.detail) != error.detail)
      use_.journal.log(Journal::Level::warning, error.detail);
    entry.wake_by(now.mono + unavailable_look);
    use_.status.refuse(entry, ledger, {plugin_unavailable, error.detail + "; the operator tries again"}, now);
    return false;
  }
  if (error.code == Errc::invalid) {
    use_.status.refuse(entry, ledger, {core::invalid_spec, error.detail}, now);
    return false;
  }
  use_.breaches.add(entry.name, error);
  const auto why = use_.breaches.why_stopped(entry.name);
  use_.journal.log(Journal::Level::error, "quarantined: " + why);
  if (use_.breaches.stops_kind()) use_.primitives.wake_all();
  use_.status.refuse(entry, ledger, {core::plugin_quarantined, why}, now);
  return false;
}

bool Decider::follow(Entry& entry, const core::Decision& decision, kube::Now now) {
  const auto& plan = decision.plan;
  if (!follow_needs(entry, plan.needs, now)) return false;
  states_[entry].counts = {decision.holding + decision.grants,
                           decision.waiting - std::min(decision.waiting, decision.grants)};
  if (const auto end = core::future_state_ends(*entry.primitive, now.server))
    entry.wake_by(now.mono + std::clamp<kube::Duration>(*end - now.server, stopped_look, longest_look));
  if (plan.look_again_at) {
    const auto present = now.server.time_since_epoch().count();
    const auto in = kube::Duration{std::max(*plan.look_again_at, present) - present};
    // A decision for an earlier time would be repeated at once. It need not be repeated often, because the event that
    // ends the delay also causes a new decision.
    const auto shortest = decision.now < now.server ? stopped_look : shortest_look;
    entry.wake_by(now.mono + std::clamp<kube::Duration>(in, shortest, longest_look));
  }
  return true;
}

bool Decider::follow_needs(Entry& entry, const std::vector<core::Need>& needs, kube::Now now) {
  auto& observed = use_.observed;
  const auto left_out = observed.left_out();
  const bool changed = observed.want(entry.name, needs);
  use_.primitives.look_again(observed.take_moved());
  if (observed.left_out() > left_out) {
    use_.journal.log(Journal::Level::warning, kube::to_string(entry.name) + ": asks to see more than the " +
                                                  std::to_string(use_.settings.watches) + " watches of this kind");
  }
  auto& pending = states_[entry].needs;
  const auto next = pending.after_decision(changed, observed.is_unanswered(entry.name), now.mono);
  if (next == core::PendingNeeds::Next::wait) entry.wake_by(pending.until());
  if (next == core::PendingNeeds::Next::decide_again) entry.ask_for_turn();
  return next == core::PendingNeeds::Next::carry_out;
}

void Decider::retire(const Entry& entry) {
  states_[entry].counts = {};
  use_.observed.forget(entry.name);
  use_.primitives.look_again(use_.observed.take_moved());
  use_.fields.forget(entry.name);
  use_.primitives.forget_breach(entry.name);
}

/// A standby makes decisions only to learn which objects they want to see. So it already sees them when it takes over.
/// It also has the last states of objects that were deleted shortly before, because the old leader may not have stored
/// its decision about them.
void Decider::observe_as_standby(const std::function<Result<core::Decision>(const Entry&)>& preview, kube::Now now) {
  const auto& kind = use_.kind;
  auto& observed = use_.observed;
  if (kind.mode != core::Mode::observed && kind.observes.empty()) return;
  if (now.mono >= takeover_.noted + takeover_time) {
    observed.forget_gone(takeover_.moment);
    takeover_ = {observed.moment(), now.mono};
  }
  for (auto& [name, known] : use_.primitives.entries()) {
    if (!known.begin_standby_turn()) continue;
    if (!known.is_served()) {
      observed.forget(name);
    } else if (const auto decision = preview(known)) {
      observed.want(name, decision->plan.needs);
    }
  }
}

}  // namespace konductor::engine
