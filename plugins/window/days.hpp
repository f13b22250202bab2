#pragma once

#include "window/calendar.hpp"
#include "window/range_reader.hpp"

#include <bitset>
#include <cstddef>

namespace konductor::window {

inline constexpr std::size_t max_month_days = 31;
/// One bit for each day of a year, at `month * max_month_days + day`. Bits such as that of 30 February have no effect.
using Dates = std::bitset<12 * max_month_days>;

/// Days that recur each week, month or year. "third Sat" is a Saturday that is one of the days 15 to 21 of its month.
/// The default is every day.
struct Days {
  std::bitset<7> weekdays = ~std::bitset<7>{};
  Dates dates = ~Dates{};
  Dates dates_from_end;  // further dates, by Date::days_left instead of Date::day

  [[nodiscard]] bool is_weekly() const { return dates.all(); }
  [[nodiscard]] bool has(const Date& date) const {
    const std::size_t month = date.month * max_month_days;
    return weekdays[date.weekday] && (dates[month + date.day] || dates_from_end[month + date.days_left]);
  }
};

/// Reads "Mon-Fri", "third Sat", "last day", "day 1-7", "Sat day 12-18", any of these followed by "of Mar,Jun", or
/// dates such as "Dec 24-Jan 2".
[[nodiscard]] Days read_days(RangeReader& reader);

/// Reads "Dec 24", and returns its bit in Dates.
[[nodiscard]] std::size_t read_yearly_date(RangeReader& reader);

/// Returns the bits from `first` to `last`. If `last` is the smaller one, they go around the end of the set.
template <std::size_t Size>
[[nodiscard]] std::bitset<Size> from_to(std::size_t first, std::size_t last) {
  const auto all = ~std::bitset<Size>{};
  const auto from = all << first;
  const auto to = all >> (Size - 1 - last);
  return first <= last ? from & to : from | to;
}

}  // namespace konductor::window
