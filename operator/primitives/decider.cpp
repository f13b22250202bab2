#include "operator/primitives/decider.hpp"

#include "core/decision/future_state.hpp"
#include "core/decision/turns.hpp"
#include "core/model/readiness.hpp"
#include "operator/claims/reasons.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::engine {
namespace {

constexpr auto min_requeue = std::chrono::milliseconds{5};              // for a plugin that asks for a time in the past
constexpr auto min_requeue_if_behind = std::chrono::milliseconds{250};  // if the decision was made for an earlier time
constexpr auto max_requeue = std::chrono::hours{24};
constexpr auto requeue_if_unavailable = std::chrono::milliseconds{500};
constexpr auto requeue_if_throttled = std::chrono::seconds{1};
/// The rate limit of each namespace, in bytes of observed objects. A plugin can read ten times as much in a second.
constexpr std::size_t input_per_second = std::size_t{5} << 20U;
/// A namespace may use this much of its rate limit in advance.
constexpr auto input_burst = std::chrono::seconds{6};
/// Within this time, a leader has either stored its decision or lost its lock.
constexpr auto takeover_time = std::chrono::seconds{30};

}  // namespace

/// Each decision takes a slice of its namespace's time, in proportion to the size of its input. The slices follow one
/// another, and a decision may be made `input_burst` before its slice begins. A primitive has at most one slice.
void Decider::reserve_time(const Entry& entry, kube::MonoTime now) {
  const auto bytes = use_.observed.input_bytes(entry.name);
  if (bytes <= core::ObservedView::small_input || states_[entry].time_slice) return;
  std::erase_if(reserved_until_, [now](const auto& ns_until) { return ns_until.second <= now; });
  auto& until = reserved_until_.try_emplace(entry.name.ns, now).first->second;
  const kube::Duration cost{static_cast<std::int64_t>(bytes * 1'000'000 / input_per_second)};  // µs
  states_[entry].time_slice = {until - input_burst, cost};
  until += cost;
}

kube::MonoTime Decider::cooldown_end(const Entry& entry) const {
  const auto& time_slice = states_[entry].time_slice;
  return std::max({entry.cooldown_end(), yield_until_, time_slice ? time_slice->from : kube::MonoTime{}});
}

bool Decider::is_quarantined(const Entry& entry) const {
  const auto& quarantine = states_[entry].quarantine;
  return quarantine && entry.primitive && entry.primitive->uid == quarantine->uid &&
         entry.primitive->generation == quarantine->generation;
}

Obstacles Decider::obstacles_of(const Entry& entry, kube::Now now) const {
  return {.cooling_down = now.mono < cooldown_end(entry),
          .no_free_slot = !use_.outbox.has_free_slot(Priority::grant),
          .quarantined = is_quarantined(entry),
          .ledger_unreadable = entry.primitive->ledger_error.has_value()};
}

void Decider::handle_obstacle(Entry& entry, const core::Ledger* ledger, Step step, kube::Now now) {
  if (step == Step::cool_down) return entry.requeue_at(cooldown_end(entry));
  if (step == Step::wait_for_slot) return entry.wait_for_slot(Priority::grant, use_.outbox.more_slots_at());
  if (const auto& quarantine = states_[entry].quarantine; quarantine && step == Step::report_quarantine)
    return report_failure(entry, ledger, {core::plugin_quarantined, quarantine->message}, now);
  // Of the steps for obstacles_of(), only Step::report_unreadable_ledger is left.
  report_failure(entry, ledger, {core::ledger_unreadable, *entry.primitive->ledger_error}, now);
}

void Decider::report_failure(Entry& entry, const core::Ledger* ledger, NotReadyCause cause, kube::Now now) {
  use_.status.report_not_ready(entry, ledger, cause, now);
  auto& failure = states_[entry].failure;
  failure = Failure{std::move(cause), failure ? failure->since : now.mono};
}

UnknownFields::Findings Decider::check_fields(Entry& entry, const core::Ledger* ledger,
                                              const std::function<UnknownFields::Role(const core::Claim&)>& role_of,
                                              kube::Now now) {
  auto findings = use_.fields.findings_for(entry, role_of, now.mono);
  if (findings.stop && !findings.stop->empty())
    use_.status.report_not_ready(entry, ledger, {core::unknown_field, *findings.stop}, now);
  return findings;
}

Result<core::Decision> Decider::decide_at(kube::WallTime time, const Entry& entry, const PolicyInput& policy_input,
                                          kube::Now now) const {
  const auto observed = use_.observed.shown_to(entry.name, time);
  const auto max_grants =
      policy_input.max_grants.value_or(core::free_slots_in(policy_input.ledger, use_.settings.batch));
  const bool is_fair = entry.primitive->takes_turns && use_.kind.offers_fairness();  // namespaces take turns
  const auto& by_age = use_.claims.of(entry.name);
  const auto by_fairness =
      is_fair ? core::in_turn(by_age, use_.kind, policy_input.ledger, time) : core::ClaimView::Ordered{};
  const auto may_be_served = [&](const core::KnownClaim& known) {
    return !known.is_ending() && policy_input.is_eligible(known) && !use_.fields.hides(known.claim);
  };
  const auto end_of_ttl = [&](const core::KnownClaim& known) -> std::int64_t {
    if (!core::holds(known.claim.status.phase)) return 0;
    const auto remaining = known.notes.seen.stamp + use_.terms.term_of(known.claim, entry.primitive).ttl - now.mono;
    return (now.server + remaining).time_since_epoch().count();
  };
  const core::DecisionInput input{.kind = use_.kind,
                                  .primitive = *entry.primitive,
                                  .claims = is_fair ? by_fairness : by_age,
                                  .ledger = policy_input.ledger,
                                  .max_grants = static_cast<std::uint32_t>(max_grants),
                                  .max_claims = use_.settings.max_claims,
                                  .first_claims = use_.settings.first_claims,
                                  .now = time,
                                  .observed = observed,
                                  .held_without_claim = policy_input.held_without_claim,
                                  .may_be_served = may_be_served,
                                  .deadline = end_of_ttl,
                                  .failures_in_a_row = policy_input.failures_in_a_row,
                                  .pause = policy_input.pause};
  // Some plugins need only the first waiting claims. That shortcut relies on the cache's order, which fairness changes.
  auto decision = use_.kind.sees_first && !is_fair ? core::decide_on_first(input, use_.claims) : core::decide(input);
  if (decision) core::explain_future_state(decision->plan, use_.kind, *entry.primitive, now.server);
  return decision;
}

void Decider::note_decision(const Entry& entry, const Result<core::Decision>& decision, kube::MonoTime now) {
  states_[entry].time_slice.reset();
  // Two hangs in one round would keep the operator from renewing its leader lock.
  if (!decision && decision.error().code == Errc::timeout) yield_until_ = now + min_requeue;
}

bool Decider::accept(Entry& entry, const core::Ledger* ledger, const Result<core::Decision>& decision, kube::Now now) {
  ++use_.journal.counters.decisions;
  note_decision(entry, decision, now.mono);
  entry.cool_down(decision ? decision->looked_at : use_.claims.of(entry.name).size(), now.mono);
  if (decision) {
    unavailable_.reset();
    states_[entry].failure.reset();
    return true;
  }
  const auto& error = decision.error();
  // The plugin's process cannot be called now. That says nothing about this primitive.
  if (error.code == Errc::unavailable) {
    if (unavailable_ != error.detail) use_.journal.log(Journal::Level::warning, error.detail);
    unavailable_ = error.detail;
    entry.requeue_at(now.mono + requeue_if_unavailable);
    report_failure(entry, ledger, {plugin_unavailable, error.detail + "; the operator tries again"}, now);
    return false;
  }
  // The plugin works, but does not understand the spec or the state. A retry would not help.
  if (error.code == Errc::invalid) {
    report_failure(entry, ledger, {core::invalid_spec, error.detail}, now);
    return false;
  }
  // The plugin was not called, because several decisions in this namespace have hung or crashed.
  if (error.code == Errc::too_many_requests) {
    entry.requeue_at(now.mono + requeue_if_throttled);
    const auto why = fmt::format("{}, so it pauses for up to a minute; correct or delete the objects that show {}",
                                 error.detail, core::plugin_quarantined);
    report_failure(entry, ledger, {namespace_throttled, why}, now);
    return false;
  }
  // Any other error is a crash, a hang, or a breach of the plugin's contract.
  const auto why = error.detail + "; the operator tries again when the object's spec changes, or after a restart";
  states_[entry].quarantine = {entry.primitive->uid, entry.primitive->generation, why};
  stop_observing(entry);  // the objects may be the cause, and the next spec may not need them
  use_.journal.log(Journal::Level::error, "quarantined: " + why);
  report_failure(entry, ledger, {core::plugin_quarantined, why}, now);
  return false;
}

bool Decider::follow_plan(Entry& entry, const core::Decision& decision, kube::Now now) {
  const auto& plan = decision.plan;
  if (!watch_dependencies(entry, plan.dependencies, now)) return false;
  states_[entry].counts = {decision.holding + decision.grants,
                           decision.waiting - std::min(decision.waiting, decision.grants)};
  // Decide again when the server's clock has caught up with the time of the plugin's stored state.
  const auto end = core::future_state_ends(*entry.primitive, now.server);
  states_[entry].has_timer = end || plan.look_again_at;
  if (end)
    entry.requeue_at(now.mono + std::clamp<kube::Duration>(*end - now.server, min_requeue_if_behind, max_requeue));
  if (plan.look_again_at) {
    const auto present = now.server.time_since_epoch().count();
    const auto delay = kube::Duration{std::max(*plan.look_again_at, present) - present};
    // If the plugin saw an earlier time, its deadline may have passed already. A slow requeue is enough then, because
    // the event that lets the time catch up also causes a new decision.
    const auto min_delay = decision.now < now.server ? min_requeue_if_behind : min_requeue;
    entry.requeue_at(now.mono + std::clamp<kube::Duration>(delay, min_delay, max_requeue));
  }
  return true;
}

/// The plan may not be carried out if the plugin has decided without objects that it asks for, unless the wait for
/// these objects has timed out.
bool Decider::watch_dependencies(Entry& entry, const std::vector<core::Dependency>& dependencies, kube::Now now) {
  auto& observed = use_.observed;
  const bool changed = observed.want(entry.name, dependencies);
  // Objects that were evicted from the cache at its memory limit are listed again from time to time.
  entry.requeue_at(observed.retry_evicted(entry.name, now.mono));
  // Primitives share watches. So this change may have moved other primitives to another watch, and changed their input.
  use_.primitives.enqueue_changed(observed.take_moved());
  const auto limit = observed.find_exceeded_limit(entry.name);
  const bool was_limited = std::exchange(states_[entry].is_limited, limit.has_value());
  if (limit && !was_limited)
    use_.journal.log(Journal::Level::warning,
                     fmt::format("{}: asks to see more than it may: {}", kube::to_string(entry.name), limit->message));
  auto& pending = states_[entry].dependencies;
  const auto next = pending.after_decision(changed, observed.is_unanswered(entry.name), now.mono);
  if (next == core::PendingDependencies::Next::wait) entry.requeue_at(pending.until());
  if (next == core::PendingDependencies::Next::decide_again) entry.enqueue();
  return next == core::PendingDependencies::Next::carry_out;
}

void Decider::stop_observing(const Entry& entry) {
  use_.observed.forget(entry.name);
  use_.primitives.enqueue_changed(use_.observed.take_moved());
  const auto unused = std::exchange(states_[entry].time_slice, std::nullopt);
  if (const auto until = reserved_until_.find(entry.name.ns); unused && until != reserved_until_.end())
    until->second -= unused->cost;
}

void Decider::on_primitive_gone(const Entry& entry) {
  stop_observing(entry);
  states_.forget(entry.name);
  use_.fields.forget(entry.name);
}

/// A standby makes decisions only to learn their dependencies, and so already watches them when it takes over. It also
/// keeps the last states of recently deleted objects: the previous leader may not have stored its decision about them.
void Decider::observe_as_standby(const std::function<Result<core::Decision>(const Entry&)>& preview, kube::Now now) {
  const auto& kind = use_.kind;
  auto& observed = use_.observed;
  if (kind.mode != core::Mode::observed && kind.observes.empty()) return;
  if (now.mono >= takeover_.noted + takeover_time) {
    observed.forget_gone(takeover_.moment);
    takeover_ = {observed.moment(), now.mono};
  }
  use_.primitives.queue().run_round(use_.outbox, now.mono, [&](Entry& entry) {
    if (entry.next_reconcile() != kube::MonoTime::min()) return;  // not enqueued
    if (entry.is_live()) {
      reserve_time(entry, now.mono);
      if (now.mono < cooldown_end(entry)) return;
    }
    if (!entry.begin_standby_reconcile()) return;  // this call also dequeues the primitive
    if (!entry.is_live()) return stop_observing(entry);
    const auto decision = preview(entry);
    note_decision(entry, decision, now.mono);
    if (decision) observed.want(entry.name, decision->plan.dependencies);
  });
}

}  // namespace konductor::engine
