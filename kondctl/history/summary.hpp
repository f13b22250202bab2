#pragma once

#include "kondctl/history/report.hpp"
#include "kube/values/time.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// For how long each number of units was held. The level 0 is idle time.
using UseLevels = std::map<std::int64_t, kube::Duration>;

/// The most units that were held at once, and when that first happened.
struct UsePeak {
  std::int64_t units = 0;
  kube::WallTime at{};
  std::string key = {};  // only for the peak of one key
};

/// The result of `kondctl history --summary`. Only the time that the log covers is measured, so a gap is not idle time.
struct UseSummary {
  kube::WallTime from{};  // of the measured time; `from` and `to` are only valid if `levels` is not empty
  kube::WallTime to{};
  UseLevels levels;
  std::optional<UsePeak> peak;      // absent: nothing was held
  std::optional<UsePeak> key_peak;  // absent: no holder had a key
  std::size_t uncertain_ends = 0;   // holders without a logged end that may have held for longer than they count
};

/// Adds up the units of the report's holders over time. An end comes before a grant of the same instant.
/// Takes O(n log n) for n rows and gaps.
[[nodiscard]] UseSummary summarize(const HistoryReport& report);

[[nodiscard]] kube::Duration total_time(const UseLevels& levels);
[[nodiscard]] UseLevels without_idle_time(UseLevels levels);
/// Returns the lowest level that was not exceeded for `per_mille` of the time, or 0 if `levels` is empty.
[[nodiscard]] std::int64_t level_covering(const UseLevels& levels, std::int64_t per_mille);

}  // namespace konductor::kondctl
