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
constexpr const char* namespace_throttled = "NamespaceThrottled";
constexpr auto throttled_look = std::chrono::seconds{1};
constexpr std::size_t input_per_second = std::size_t{5} << 20U;  // a plugin reads about ten times as much
constexpr auto input_burst = std::chrono::seconds{6};
constexpr auto takeover_time = std::chrono::seconds{30};  // a leader stores its decisions sooner, or no longer leads

}  // namespace

void Decider::reserve(const Entry& entry, kube::MonoTime now) {
  const auto bytes = use_.observed.input_bytes(entry.name);
  if (bytes <= core::ObservedView::small_input || states_[entry].reservation) return;
  std::erase_if(reserved_until_, [now](const auto& one) { return one.second <= now; });
  auto& until = reserved_until_.try_emplace(entry.name.ns, now).first->second;
  const kube::Duration cost{static_cast<std::int64_t>(bytes * 1'000'000 / input_per_second)};
  states_[entry].reservation = {until - input_burst, cost};
  until += cost;
}

kube::MonoTime Decider::rest_until(const Entry& entry) const {
  const auto& reservation = states_[entry].reservation;
  return std::max({entry.rest_until(), yield_until_, reservation ? reservation->from : kube::MonoTime{}});
}

bool Decider::is_quarantined(const Entry& entry) const {
  const auto& quarantine = states_[entry].quarantine;
  return quarantine && entry.primitive && entry.primitive->uid == quarantine->uid &&
         entry.primitive->generation == quarantine->generation;
}

Obstacles Decider::obstacles_of(const Entry& entry, kube::Now now) const {
  return {.resting = now.mono < rest_until(entry),
          .no_room = !use_.outbox.has_room(Urgency::grant),
          .stopped = is_quarantined(entry),
          .ledger_unreadable = !entry.primitive->ledger_error.empty()};
}

void Decider::hold_back(Entry& entry, const core::Ledger* ledger, Step step, kube::Now now) {
  if (step == Step::rest) return entry.wake_by(rest_until(entry));
  if (step == Step::wait_for_room) return entry.wait_for_room(Urgency::grant, use_.outbox.more_room_at());
  if (const auto& quarantine = states_[entry].quarantine; quarantine && step == Step::say_stopped)
    return use_.status.refuse(entry, ledger, {core::plugin_quarantined, quarantine->message}, now);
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
  const auto room = scope.withholds_grants ? 0 : core::free_slots_in(scope.ledger, use_.settings.batch);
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
      .held_without_claim = scope.held_without_claim,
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

void Decider::note_decision(const Entry& entry, const Result<core::Decision>& decision, kube::MonoTime now) {
  states_[entry].reservation.reset();
  // Two hangs in one round would keep the operator from renewing its leader lock.
  if (!decision && decision.error().code == Errc::timeout) yield_until_ = now + shortest_look;
}

bool Decider::accept(Entry& entry, const core::Ledger* ledger, const Result<core::Decision>& decision, kube::Now now) {
  ++use_.journal.counters.decisions;
  note_decision(entry, decision, now.mono);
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
  if (error.code == Errc::too_many_requests) {
    entry.wake_by(now.mono + throttled_look);
    const auto why = error.detail + ", so it pauses for up to a minute; correct or delete the objects that show " +
                     core::plugin_quarantined;
    use_.status.refuse(entry, ledger, {namespace_throttled, why}, now);
    return false;
  }
  const auto why = error.detail + "; the operator tries again when the object's spec changes, or after a restart";
  states_[entry].quarantine = {entry.primitive->uid, entry.primitive->generation, why};
  stop_observing(entry);  // the objects may be the cause, and the next spec may not need them
  use_.journal.log(Journal::Level::error, "quarantined: " + why);
  use_.status.refuse(entry, ledger, {core::plugin_quarantined, why}, now);
  return false;
}

bool Decider::follow(Entry& entry, const core::Decision& decision, kube::Now now) {
  const auto& plan = decision.plan;
  if (!follow_needs(entry, plan.dependencies, now)) return false;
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

bool Decider::follow_needs(Entry& entry, const std::vector<core::Dependency>& needs, kube::Now now) {
  auto& observed = use_.observed;
  const bool changed = observed.want(entry.name, needs);
  entry.wake_by(observed.retry_evicted(entry.name, now.mono));
  use_.primitives.look_again(observed.take_moved());
  const auto limit = observed.why_limited(entry.name);
  if (!std::exchange(states_[entry].is_limited, limit.has_value()) && limit)
    use_.journal.log(Journal::Level::warning,
                     kube::to_string(entry.name) + ": asks to see more than it may: " + limit->message);
  auto& pending = states_[entry].needs;
  const auto next = pending.after_decision(changed, observed.is_unanswered(entry.name), now.mono);
  if (next == core::PendingDependencies::Next::wait) entry.wake_by(pending.until());
  if (next == core::PendingDependencies::Next::decide_again) entry.ask_for_turn();
  return next == core::PendingDependencies::Next::carry_out;
}

void Decider::stop_observing(const Entry& entry) {
  use_.observed.forget(entry.name);
  use_.primitives.look_again(use_.observed.take_moved());
  const auto unused = std::exchange(states_[entry].reservation, std::nullopt);
  if (const auto until = reserved_until_.find(entry.name.ns); unused && until != reserved_until_.end())
    until->second -= unused->cost;
}

void Decider::retire(const Entry& entry) {
  stop_observing(entry);
  states_.forget(entry.name);
  use_.fields.forget(entry.name);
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
  use_.primitives.turns().run_round(use_.outbox, now.mono, [&](Entry& entry) {
    if (entry.next_turn() != kube::MonoTime::min()) return;
    if (entry.is_served()) reserve(entry, now.mono);
    if ((entry.is_served() && now.mono < rest_until(entry)) || !entry.begin_standby_turn()) return;
    if (!entry.is_served()) return stop_observing(entry);
    const auto decision = preview(entry);
    note_decision(entry, decision, now.mono);
    if (decision) observed.want(entry.name, decision->plan.dependencies);
  });
}

}  // namespace konductor::engine
