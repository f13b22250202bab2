#include "kondctl/history/summary.hpp"

#include <algorithm>
#include <string_view>
#include <vector>

// summarize() turns each holder into two changes of the units in use, one at its grant and one at its end. It then
// sweeps over these changes, once for all holders and once for each key that the claims name.

namespace konductor::kondctl {
namespace {

constexpr std::int64_t max_units_per_holder = std::int64_t{1} << 40U;  // so that their sum cannot overflow

/// The parts of a time range that lie outside of the log's gaps. Each part includes its first and its last instant.
class MeasuredTime {
 public:
  MeasuredTime(kube::WallTime from, const CoveredTime& covered) {
    for (const LogGap& gap : covered.gaps) {
      add_part(from, gap.from);
      from = std::max(from, gap.to);
    }
    add_part(from, covered.to);
  }

  /// Returns the first measured instant from `time` on.
  [[nodiscard]] std::optional<kube::WallTime> first_from(kube::WallTime time) const {
    const auto part = std::ranges::lower_bound(parts_, time, {}, &Part::to);
    return part == parts_.end() ? std::nullopt : std::optional(std::max(time, part->from));
  }
  /// Returns how much of this time range is measured.
  [[nodiscard]] kube::Duration between(kube::WallTime from, kube::WallTime to) const { return until(to) - until(from); }

 private:
  struct Part {
    kube::WallTime from;
    kube::WallTime to;
    kube::Duration before;  // the length of all earlier parts
  };

  void add_part(kube::WallTime from, kube::WallTime to) {
    if (to < from) return;
    parts_.push_back({from, to, total_});
    total_ += to - from;
  }
  /// Returns how much measured time lies before `time`.
  [[nodiscard]] kube::Duration until(kube::WallTime time) const {
    const auto part = std::ranges::lower_bound(parts_, time, {}, &Part::to);
    return part == parts_.end() ? total_ : part->before + (std::max(time, part->from) - part->from);
  }

  std::vector<Part> parts_;
  kube::Duration total_{0};
};

/// By how many units the use changes at each instant.
using UseChanges = std::map<kube::WallTime, std::int64_t>;

/// Walks through the changes in the order of time, and adds up how long each level lasts within the measured time. For
/// example, +2 at 10:00 and -2 at 10:05 give five minutes at the level 2. Returns only the levels and the peak.
UseSummary sweep_changes(const UseChanges& changes, const MeasuredTime& measured) {
  UseSummary use;
  kube::WallTime since = kube::WallTime::min();
  std::int64_t level = 0;
  const auto stay_until = [&](kube::WallTime time) {
    const auto first = measured.first_from(since);
    if (!first || *first >= time) return;
    const kube::Duration length = measured.between(since, time);
    const bool is_peak = level > (use.peak ? use.peak->units : 0);
    if (is_peak) use.peak = UsePeak{level, *first};
    // A peak gets its entry even if only one instant of it is measured.
    if (is_peak || length > kube::Duration{0}) use.levels[level] += length;
  };
  for (const auto& [time, units] : changes) {
    stay_until(time);
    since = time;
    level += units;
  }
  stay_until(kube::WallTime::max());
  return use;
}

/// Returns the instant from which the claim counts as a holder. A standby replica of the operator learns of an end only
/// after the leader has granted the units again, and its clock differs from the leader's. The times of the standby's
/// own lines are in the true order, so a holder counts from the time at which its grant was logged.
kube::WallTime counts_from(const HistoryRow& row) {
  return std::max(*row.line.granted_at, row.grant_logged_at.value_or(kube::WallTime::min()));
}

/// Returns the first instant at which the claim is not known to hold.
kube::WallTime counts_until(const HistoryRow& row) {
  if (row.state == HistoryRow::State::holds) return kube::WallTime::max();
  return row.ended_after ? *row.ended_after + kube::Duration{1} /*µs*/ : *row.line.at;
}

/// The time before the object existed is not idle time. An earlier object of this name may have had holders, though.
kube::WallTime start_of_measurement(const HistoryReport& report) {
  kube::WallTime exists_from = report.created.value_or(kube::WallTime::min());
  for (const HistoryRow& row : report.rows)
    exists_from = std::min(exists_from, row.line.granted_at.value_or(exists_from));
  return std::max({exists_from, report.query.from, report.covered->from});
}

}  // namespace

UseSummary summarize(const HistoryReport& report) {
  if (!report.covered) return {};
  const kube::WallTime start = start_of_measurement(report);
  const MeasuredTime measured(start, *report.covered);
  UseChanges all;
  std::map<std::string_view, UseChanges> by_key;
  std::size_t uncertain_ends = 0;
  for (const HistoryRow& row : report.rows) {
    if (!row.line.granted_at || row.state == HistoryRow::State::consumed) continue;
    // An end is uncertain if it is not logged, and the claim may have held for a further part of the measured time.
    if (row.ended_after &&
        measured.between(*row.ended_after, row.ended_before.value_or(kube::WallTime::max())) > kube::Duration{0})
      ++uncertain_ends;
    if (counts_until(row) <= counts_from(row)) continue;
    const auto add_to = [&row](UseChanges& changes) {
      const auto units = std::clamp<std::int64_t>(row.line.units, 1, max_units_per_holder);
      changes[counts_from(row)] += units;
      changes[counts_until(row)] -= units;
    };
    add_to(all);
    if (!row.line.key.empty()) add_to(by_key[row.line.key]);
  }
  UseSummary summary = sweep_changes(all, measured);
  summary.from = start;
  summary.to = report.covered->to;
  summary.uncertain_ends = uncertain_ends;
  for (const auto& [key, changes] : by_key) {
    const auto peak = sweep_changes(changes, measured).peak;
    if (!peak) continue;
    auto& best = summary.key_peak;
    const bool is_higher = !best || peak->units > best->units;
    const bool is_equal_but_earlier = best && peak->units == best->units && peak->at < best->at;
    if (is_higher || is_equal_but_earlier) best = UsePeak{peak->units, peak->at, std::string(key)};
  }
  return summary;
}

kube::Duration total_time(const UseLevels& levels) {
  kube::Duration total{0};
  for (const auto& [level, time] : levels) total += time;
  return total;
}

UseLevels without_idle_time(UseLevels levels) {
  levels.erase(0);
  return levels;
}

std::int64_t level_covering(const UseLevels& levels, std::int64_t per_mille) {
  kube::Duration above = total_time(levels);
  const std::int64_t rest = 1000 - per_mille;
  const kube::Duration allowed = above / 1000 * rest + above % 1000 * rest / 1000;  // in two parts, against overflow
  for (const auto& [level, time] : levels) {
    above -= time;
    if (above <= allowed) return level;
  }
  return 0;
}

}  // namespace konductor::kondctl
