#include "barrier/decide.hpp"

#include "barrier/messages.hpp"
#include "barrier/reasons.hpp"

#include <konductor/digest.hpp>

#include <algorithm>
#include <set>
#include <utility>

// One decision of a Barrier has these steps:
// 1. with_current_round() finds the round that collects participants now.
// 2. evaluate_round() counts the participants that arrived in time, and says whether the round waits, opens or fails.
// 3. If the round opens or fails, with_verdict() stores that result. The result of a round never changes afterwards.
// 4. deny_or_discard() denies the arrivals that can never count, and discards those that are no longer needed.
//
// `max_time` stands for "no deadline".
//
// Example: a reusable Barrier expects 2 participants. A arrives for round 1 and for round 2, and then B arrives for
// round 1. The decision that sees B opens round 1, and stores round 2 as the current round, with 1 of 2 participants.
namespace konductor::barrier {
namespace {

constexpr std::string_view not_reusable_message =
    "this Barrier is not reusable and has only round 1: leave out spec.round, or use a Barrier with reusable: true";
constexpr std::string_view round_missing_message =
    "this Barrier is reusable: name the round in spec.round (kondctl: --round N), so that a retry after a restart does "
    "not count for the next round";

/// Returns the round that an arrival is for, or nothing if there can be no such round.
std::optional<std::int64_t> round_of(const Spec& spec, const Arrival& arrival) {
  if (spec.reusable) return arrival.round;
  return arrival.round.value_or(1) == 1 ? std::optional<std::int64_t>(1) : std::nullopt;
}

bool is_for(const Spec& spec, const Arrival& arrival, std::int64_t round) {
  return arrival.counts && round_of(spec, arrival) == round;
}

std::optional<std::int64_t> first_arrival_time(const Spec& spec, std::span<const Arrival> arrivals,
                                               std::int64_t round) {
  std::optional<std::int64_t> first;
  for (const Arrival& arrival : arrivals)
    if (is_for(spec, arrival, round)) first = std::min(first.value_or(arrival.created), arrival.created);
  return first;
}

/// Returns `now`, or the time of the last arrival if that is later. The host holds `now` back while it looks up a
/// participant, but a decision must not be older than its arrivals.
std::int64_t no_earlier_than_arrivals(std::span<const Arrival> arrivals, std::int64_t now) {
  for (const Arrival& arrival : arrivals) now = std::max(now, arrival.created);
  return now;
}

/// Advances the state to the round that collects participants now. After a round has opened, the next round begins with
/// its first arrival. If the spec skips rounds, spec.first_round begins at once. A timeout never starts before its
/// round can begin, so an early participant takes no time from the others.
State with_current_round(const Spec& spec, State state, std::span<const Arrival> arrivals, std::int64_t now) {
  if (spec.first_round > state.round && state.phase() != Phase::failed) {
    state = {.round = spec.first_round, .opened = state.opened, .first = {}, .since = now, .verdict = {}};
  } else if (spec.reusable && state.phase() == Phase::open && first_arrival_time(spec, arrivals, state.round + 1)) {
    state = {.round = state.round + 1, .opened = state.round, .first = {}, .since = state.since, .verdict = {}};
  }
  if (state.verdict || state.first) return state;
  if (const auto first = first_arrival_time(spec, arrivals, state.round)) {
    state.first = std::max(*first, state.since.value_or(0));
    state.since.reset();
  }
  return state;
}

std::optional<std::int64_t> deadline_of(const Spec& spec, const State& state) {
  if (state.verdict || !spec.timeout || !state.first) return std::nullopt;
  return *state.first + *spec.timeout;
}

/// Returns the participants of the current round. While the round waits, only those that arrived in time count.
Participants participants_of(const Spec& spec, const State& state, std::span<const Arrival> arrivals) {
  const std::int64_t until = std::max(deadline_of(spec, state).value_or(max_time), state.in_time.value_or(0));
  Participants participants;
  participants.reserve(arrivals.size());
  for (const Arrival& arrival : arrivals)
    if (is_for(spec, arrival, state.round) && arrival.created <= until) participants.push_back(arrival.participant);
  std::ranges::sort(participants);
  const auto repeated = std::ranges::unique(participants);
  participants.erase(repeated.begin(), repeated.end());
  return participants;
}

std::string_view reason_for(const Spec& spec, std::int64_t arrived, bool time_is_over) {
  const std::int64_t enough = std::min(spec.quorum.value_or(spec.expected), spec.expected);
  if (arrived >= spec.expected) return all_arrived;
  if (arrived >= enough && !spec.at_timeout) return quorum_reached;
  if (!time_is_over) return waiting;
  return arrived >= enough ? quorum_at_timeout : timed_out;
}

/// Returns the summary of the current round as of `now`. A decided round keeps its verdict. Without `now`, this only
/// counts the participants, and the round keeps waiting.
RoundSummary evaluate_round(const Spec& spec, const State& state, std::span<const Arrival> arrivals,
                            std::optional<std::int64_t> now) {
  const Participants participants = participants_of(spec, state, arrivals);
  const auto arrived = static_cast<std::int64_t>(participants.size());
  if (state.verdict) {
    RoundSummary summary = *state.verdict;
    if (state.phase() == Phase::open) summary.arrived = std::max(summary.arrived, arrived);
    return summary;
  }
  const auto deadline = deadline_of(spec, state);
  const auto reason = now ? reason_for(spec, arrived, deadline && *now >= *deadline) : waiting;
  RoundSummary summary{arrived, spec.expected, std::string(reason), {}, missing_of(participants, spec.expected)};
  summary.message = message_of(spec, state.round, summary);
  return summary;
}

State with_verdict(const Spec& spec, State state, RoundSummary verdict, std::int64_t now) {
  if (verdict.reason != timed_out) {
    verdict.missing.reset();
    state.opened = state.round;
    if (spec.reusable) state.since = now;
  }
  state.verdict = std::move(verdict);
  return state;
}

/// Returns a hint if the next round has no arrival, but a later round has. The Barrier may then wait for ever, for
/// example if the rounds are revisions of a release.
std::string hint_about_missing_round(const Spec& spec, const State& state, std::span<const Arrival> arrivals) {
  if (!spec.reusable || state.phase() == Phase::failed) return {};
  const std::int64_t next = state.phase() == Phase::open ? state.round + 1 : state.round;
  std::optional<std::int64_t> later;
  for (const Arrival& arrival : arrivals) {
    if (!arrival.counts || !arrival.round || *arrival.round < next) continue;
    if (*arrival.round == next) return {};
    later = std::min(later.value_or(*arrival.round), *arrival.round);
  }
  return later ? gap_message(next, *later) : "";
}

void deny_or_discard(const Spec& spec, std::span<const Arrival> arrivals, Decision& decision) {
  for (std::size_t i = 0; i < arrivals.size(); ++i) {
    if (!arrivals[i].counts) continue;
    const auto round = round_of(spec, arrivals[i]);
    if (!round) {
      const Denial round_missing{i, round_missing_reason, round_missing_message};
      const Denial not_reusable{i, not_reusable_reason, not_reusable_message};
      decision.denials.push_back(spec.reusable ? round_missing : not_reusable);
    } else if (spec.reusable && *round <= decision.state.opened) {
      decision.discards.push_back(i);
    }
  }
}

}  // namespace

Decision decide(const Spec& spec, const State& before, std::span<const Arrival> arrivals, std::int64_t now) {
  const std::int64_t decided_at = no_earlier_than_arrivals(arrivals, now);
  Decision decision;
  decision.state = with_current_round(spec, before, arrivals, decided_at);
  State& state = decision.state;
  decision.summary = evaluate_round(spec, state, arrivals, now);
  if (!state.verdict && decision.summary.reason != waiting) {
    state = with_verdict(spec, state, decision.summary, decided_at);
    if (state.phase() == Phase::open) decision.opened = decision.summary.message;
    // Early participants of the next round are counted in the same write. Only the next decision may open that round,
    // so that watchers see each round open.
    state = with_current_round(spec, state, arrivals, decided_at);
    decision.summary = evaluate_round(spec, state, arrivals, /*now=*/std::nullopt);
  }
  decision.summary.message += hint_about_missing_round(spec, state, arrivals);
  decision.deadline = deadline_of(spec, state);
  // `in_time` stores the deadline, so that an arrival before it still counts if a user shortens the timeout later.
  // While the host holds `now` back, `in_time` must not decrease, because the shortened timeout has not been applied
  // to any arrival yet.
  const std::int64_t earliest = decided_at > now ? state.in_time.value_or(0) : 0;
  if (state.first && !state.verdict)
    state.in_time = std::clamp(decision.deadline.value_or(max_time), earliest, max_time);
  deny_or_discard(spec, arrivals, decision);
  return decision;
}

Attendance attendance_of(const Spec& spec, const State& state, const Roster& stored,
                         std::span<const Arrival> arrivals) {
  Attendance attendance;
  if (spec.reusable || !state.verdict || state.phase() != Phase::open) return attendance;
  const std::int64_t capacity = std::max(state.verdict->expected, state.verdict->arrived);
  std::set<std::int64_t> known(stored.begin(), stored.end());
  for (std::size_t i = 0; i < arrivals.size(); ++i) {
    if (!is_for(spec, arrivals[i], state.round)) continue;
    // Keep 53 bits, because backup tools may store JSON numbers as doubles.
    const auto digest = static_cast<std::int64_t>(plugin::digest(arrivals[i].participant) >> 11U);
    if (std::ssize(known) < capacity) known.insert(digest);
    if (!known.contains(digest)) attendance.surplus.push_back(i);
  }
  attendance.roster.assign(known.begin(), known.end());
  return attendance;
}

}  // namespace konductor::barrier
