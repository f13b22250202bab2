#pragma once

#include "window/calendar.hpp"

#include <bitset>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::window {

/// One bit for each minute_of_week().
using Week = std::bitset<minutes_per_week>;

/// The minutes of a local clock from `first` up to, but not including, `end`.
struct DatedRange {
  Minute first = 0;
  Minute end = 0;
};

/// A set of times on a local clock.
struct Ranges {
  Week weekly;
  std::vector<DatedRange> dated;
};

/// Adds the range that `text` describes. If the text is no range, returns why, and `ranges` is of no further use.
///
///   Mon-Fri 22:00-06:00    Sat,Sun    9:00-17:00    Fri 12:00-Mon 06:00
///   2027-12-24    2027-12-20/2028-01-03    2027-12-24 12:00-18:00    2027-12-24 12:00/2027-12-27 06:00
///
/// Times that cross midnight belong to the day on which they begin. A last date without a time is included.
[[nodiscard]] std::optional<std::string> add_range(std::string_view text, Ranges& ranges);

}  // namespace konductor::window
