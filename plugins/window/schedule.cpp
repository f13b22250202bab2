#include "window/schedule.hpp"

#include <algorithm>
#include <limits>
#include <span>

// A variable `utc` is a Minute in UTC, and a variable `clock` is a Minute on the local clock, which is `utc` plus the
// zone's offset.
namespace konductor::window {
namespace {

constexpr Minute never = std::numeric_limits<Minute>::max() / 2;  // leaves room for an offset
constexpr Time end_of_time = std::numeric_limits<Time>::max();
constexpr Minute max_span = minutes_per_week + minutes_per_day;  // from the start of a Recurring's day
/// Days that recur at all recur within this time. The slowest are those such as a Saturday on 29 February.
constexpr Minute max_recurrence = Minute{41} * 366 * minutes_per_day;

/// Finds the times at which ranges give a phase.
class Search {
 public:
  Search(const Zone& zone, std::span<const Range> open, std::span<const Range> closed) : zone_(&zone) {
    for (const Range& range : open) add(range, /*closes=*/false);
    for (const Range& range : closed) add(range, /*closes=*/true);
    std::ranges::sort(recurring_, {}, [](const RecurringRange& range) { return range.times->span.first; });
  }

  [[nodiscard]] bool is_open_at(Minute utc) const { return first_minute_with(true, {utc, utc + 1}).has_value(); }

  /// Returns the first UTC minute of `within` that has the phase `is_open`.
  ///
  /// The search goes through stretches of time. A stretch ends when the zone's offset changes, or when a dated range
  /// begins or ends. The search advances in UTC and derives the local clock from UTC, so it never has to interpret a
  /// local time that daylight saving time skips or repeats.
  ///
  /// Example: a Window in Europe/Berlin is open 02:00-02:30, and the search for an open minute starts on 2027-03-27 at
  /// 12:00 UTC. The first stretch has the offset +01:00, and its last local minute is 01:59 on 28 March. The second
  /// stretch has the offset +02:00, and begins at 03:00 local time. So the Window does not open on 28 March, and the
  /// result is 02:00 local time on 29 March, which is 00:00 UTC.
  [[nodiscard]] std::optional<Minute> first_minute_with(bool is_open, Span within) const {
    for (Minute utc = within.first; utc < within.end;) {
      const auto [offset, end_of_offset] = zone_->period_at(utc);
      const Minute clock = utc + offset;
      Minute length = std::min(within.end, end_of_offset.value_or(never)) - utc;
      Reach reach{.open = clock, .closed = clock};
      for (const auto& [span, closes] : dated_) {
        if (span.end <= clock) continue;
        const bool has_begun = span.first <= clock;
        length = std::min(length, (has_begun ? span.end : span.first) - clock);
        if (has_begun) reach.extend(closes, span.end);
      }
      const Span stretch{clock, clock + std::min(length, recurrence_)};
      if (const auto found = first_clock_with(is_open, stretch, reach)) return *found - offset;
      utc += length;
    }
    return std::nullopt;
  }

 private:
  struct DatedRange {
    Span span;
    bool closes = false;
  };
  struct RecurringRange {
    const Recurring* times = nullptr;
    bool closes = false;
  };

  /// The latest ends of the spans that have begun.
  struct Reach {
    Minute open = 0;
    Minute closed = 0;

    void extend(bool closes, Minute end) {
      Minute& latest = closes ? closed : open;
      latest = std::max(latest, end);
    }
    /// Returns the first minute from `clock` on that has this phase, if no further span begins.
    [[nodiscard]] Minute first_with(bool is_open, Minute clock) const {
      if (!is_open) return closed > clock ? clock : std::max(clock, open);
      return std::max(clock, closed) < open ? std::max(clock, closed) : never;
    }
  };

  void add(const Range& range, bool closes) {
    if (range.dated) dated_.push_back({*range.dated, closes});
    for (const Recurring& times : range.recurring) {
      recurring_.push_back({&times, closes});
      if (!times.days.is_weekly()) recurrence_ = max_recurrence;
    }
  }

  /// Visits the recurring spans in the order of their beginnings.
  /// Invariant: no minute of the stretch before `clock` has the phase, and all spans in `reach` have begun by `clock`.
  [[nodiscard]] std::optional<Minute> first_clock_with(bool is_open, Span stretch, Reach reach) const {
    if (is_open && reach.closed >= stretch.end) return std::nullopt;
    Minute clock = stretch.first;
    for (Minute day = start_of_day(clock) - max_span; day < stretch.end; day += minutes_per_day) {
      const Date date = date_at(day);
      for (const auto& [times, closes] : recurring_) {
        if (!times->days.has(date)) continue;
        const Minute first = day + times->span.first;
        if (const Minute found = reach.first_with(is_open, clock); found < std::min(first, stretch.end)) return found;
        clock = std::max(clock, first);
        reach.extend(closes, day + times->span.end);
      }
      if (reach.first_with(is_open, clock) < day + minutes_per_day) break;
    }
    const Minute found = reach.first_with(is_open, clock);
    return found < stretch.end ? std::optional(found) : std::nullopt;
  }

  const Zone* zone_;
  std::vector<DatedRange> dated_;
  std::vector<RecurringRange> recurring_;  // by the time of day at which they begin
  Minute recurrence_ = minutes_per_week;   // a stretch that lacks a phase for so long lacks it for good
};

std::optional<Time> first_time_with(const Search& search, Time from, bool is_open) {
  const auto minute = search.first_minute_with(is_open, {from / micros_per_minute, never});
  if (!minute) return std::nullopt;
  return std::max(from, *minute * micros_per_minute);
}

}  // namespace

std::optional<Override> freeze_under(const std::optional<Override>& overridden, const std::optional<Override>& stored) {
  if (!overridden) return std::nullopt;
  if (overridden->is_open) return overridden->until ? stored : std::nullopt;
  const bool is_shorter = stored && overridden->until && *overridden->until < stored->until.value_or(end_of_time);
  if (is_shorter && !stored->note.empty() && stored->note != overridden->note) return stored;
  // The API server would round a time that is centuries before 1970.
  const bool has_ended_before_1970 = overridden->until.value_or(0) < 0;
  return has_ended_before_1970 ? std::nullopt : overridden;
}

const Override* override_at(const Schedule& schedule, Time time) {
  for (const auto* candidate : {&schedule.overridden, &schedule.freeze})
    if (*candidate && time < (*candidate)->until.value_or(end_of_time)) return &**candidate;
  return nullptr;
}

Phase phase_at(const Schedule& schedule, Time now) {
  const Search search(*schedule.zone, schedule.open, schedule.closed);
  const Override* applying = override_at(schedule, now);
  if (applying == nullptr) {
    const bool is_open = search.is_open_at(now / micros_per_minute);
    return {.is_open = is_open, .until = first_time_with(search, now, !is_open), .end_of_override = {}};
  }
  Phase phase{.is_open = applying->is_open, .is_overridden = true, .until = {}, .end_of_override = applying->until};
  // Only the freeze can follow an override. Like the ranges, it may continue the same phase.
  const Override* next = applying->until ? override_at(schedule, *applying->until) : nullptr;
  const std::optional<Time> end = next != nullptr && !phase.is_open ? next->until : applying->until;
  phase.awaits_user = !end;
  if (end) phase.until = next != nullptr && phase.is_open ? end : first_time_with(search, *end, !phase.is_open);
  return phase;
}

Note note_at(const Schedule& schedule, const Phase& phase, Time now) {
  if (const Override* applying = override_at(schedule, now)) return {applying->note, std::nullopt};
  const auto has_note = [](const Range& range) { return !range.note.empty(); };
  if (phase.is_open || std::ranges::none_of(schedule.closed, has_note)) return {};
  const auto opening = first_time_with(Search(*schedule.zone, schedule.open, {}), now, /*is_open=*/true);
  if (!opening || opening == phase.until) return {};
  const auto prevents = std::ranges::find_if(schedule.closed, [&](const Range& range) {
    return has_note(range) && Search(*schedule.zone, {&range, 1}, {}).is_open_at(*opening / micros_per_minute);
  });
  if (prevents == schedule.closed.end()) return {};
  return {prevents->note, first_time_with(Search(*schedule.zone, {&*prevents, 1}, {}), *opening, /*is_open=*/false)};
}

}  // namespace konductor::window
