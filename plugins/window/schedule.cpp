#include "window/schedule.hpp"

#include <algorithm>
#include <limits>

// A variable `utc` is a Minute in UTC, and a variable `clock` is a Minute on the local clock, which is `utc` plus the
// zone's offset.
namespace konductor::window {
namespace {

constexpr Minute never = std::numeric_limits<Minute>::max();

bool covers(const std::vector<DatedRange>& ranges, Minute clock) {
  return std::ranges::any_of(ranges,
                             [clock](const DatedRange& range) { return range.first <= clock && clock < range.end; });
}

Minute next_boundary(const Schedule& schedule, Minute clock) {
  Minute next = never;
  for (const auto* ranges : {&schedule.open.dated, &schedule.closed.dated})
    for (const DatedRange& range : *ranges)
      for (const Minute boundary : {range.first, range.end})
        if (boundary > clock) next = std::min(next, boundary);
  return next;
}

/// Returns the open minutes of a week in which the same dated ranges apply as at `clock`.
Week open_minutes(const Schedule& schedule, Minute clock) {
  if (covers(schedule.closed.dated, clock)) return {};
  if (covers(schedule.open.dated, clock)) return ~schedule.closed.weekly;
  return schedule.open.weekly & ~schedule.closed.weekly;
}

bool is_in(const Week& week, Minute clock) {
  return week[static_cast<std::size_t>(minute_of_week(clock))];
}

/// Returns the first UTC minute from `utc` on at which the ranges give the phase `is_open`, or nothing if they never
/// do.
///
/// The search goes through stretches of time. A stretch ends when the zone's offset changes, or when a dated range
/// begins or ends. The search advances in UTC and derives the local clock from UTC, so it never has to interpret a
/// local time that daylight saving time skips or repeats.
///
/// Invariants of the outer loop:
/// 1. No minute between the start of the search and `utc` has the wanted phase.
/// 2. From `utc` up to `end`, the phase depends only on the minute of the local week, and `wanted` has the minutes with
///    the wanted phase. If `wanted` is empty, the stretch is skipped at once. Otherwise the inner loop finds a minute
///    within one week, unless the stretch ends first. So even `closed: [2027-12-20/2099-12-31]` costs only one step for
///    each change of the offset.
///
/// Example: a Window in Europe/Berlin is open 02:00-02:30, and the search for an open minute starts on 2027-03-27 at
/// 12:00 UTC. The first stretch has the offset +01:00, and its last local minute is 01:59 on 28 March. The second
/// stretch has the offset +02:00, and begins at 03:00 local time. So the Window does not open on 28 March, and the
/// result is 02:00 local time on 29 March, which is 00:00 UTC.
std::optional<Minute> first_minute_with(const Schedule& schedule, Minute utc, bool is_open) {
  while (utc != never) {
    const OffsetPeriod period = schedule.zone->period_at(utc);
    const Minute boundary = next_boundary(schedule, utc + period.offset);
    const Minute boundary_in_utc = boundary == never ? never : boundary - period.offset;
    const Minute end = std::min(period.end.value_or(never), boundary_in_utc);
    Week wanted = open_minutes(schedule, utc + period.offset);
    if (!is_open) wanted.flip();
    if (wanted.any()) {
      for (Minute minute = utc; minute < end; ++minute)
        if (is_in(wanted, minute + period.offset)) return minute;
    }
    utc = end;
  }
  return std::nullopt;
}

std::optional<Time> first_time_with(const Schedule& schedule, Time from, bool is_open) {
  const auto minute = first_minute_with(schedule, from / micros_per_minute, is_open);
  if (!minute) return std::nullopt;
  return std::max(from, *minute * micros_per_minute);
}

}  // namespace

std::optional<Override> freeze_under(const std::optional<Override>& overridden, const std::optional<Override>& stored) {
  if (!overridden) return std::nullopt;
  if (overridden->is_open) return overridden->until ? stored : std::nullopt;
  // The API server would round a time that is centuries before 1970.
  const bool has_ended_before_1970 = overridden->until.value_or(0) < 0;
  return has_ended_before_1970 ? std::nullopt : overridden;
}

const Override* override_at(const Schedule& schedule, Time time) {
  for (const auto* candidate : {&schedule.overridden, &schedule.freeze})
    if (*candidate && time < (*candidate)->until.value_or(std::numeric_limits<Time>::max())) return &**candidate;
  return nullptr;
}

Phase phase_at(const Schedule& schedule, Time now) {
  const Override* applying = override_at(schedule, now);
  if (applying == nullptr) {
    const Minute utc = now / micros_per_minute;
    const Minute clock = utc + schedule.zone->period_at(utc).offset;
    const bool is_open = is_in(open_minutes(schedule, clock), clock);
    return {.is_open = is_open, .until = first_time_with(schedule, now, !is_open), .end_of_override = {}};
  }
  Phase phase{.is_open = applying->is_open, .is_overridden = true, .until = {}, .end_of_override = applying->until};
  if (!applying->until) return phase;
  // Only a freeze can follow an override, and only after an opening. The ranges may instead continue the same phase.
  const bool is_frozen_next = override_at(schedule, *applying->until) != nullptr;
  phase.until = is_frozen_next ? applying->until : first_time_with(schedule, *applying->until, !phase.is_open);
  return phase;
}

}  // namespace konductor::window
