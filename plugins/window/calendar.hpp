#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Dates and times as numbers. All ranges and all offsets of time zones are whole minutes.
namespace konductor::window {

/// Minutes since 1970-01-01 00:00, on the clock of UTC or on a local clock; or a number of minutes.
using Minute = std::int64_t;
/// Microseconds since the Unix epoch, as the host counts.
using Time = std::int64_t;

inline constexpr Time micros_per_minute = 60'000'000;
inline constexpr Minute minutes_per_day = Minute{24} * 60;
inline constexpr Minute minutes_per_week = 7 * minutes_per_day;
inline constexpr int first_year = 1970;
inline constexpr int last_year = 2099;  // the table of time zones ends with it

/// Returns the first minute of a date, or nothing if there is no such date, such as 30 February.
[[nodiscard]] std::optional<Minute> start_of_date(int year, int month, int day);

/// Returns the first minute of the day.
[[nodiscard]] Minute start_of_day(Minute clock);

/// A day's place in its week, month and year. All numbers count from 0, and a week begins on Monday.
struct Date {
  std::size_t weekday = 0;
  std::size_t month = 0;
  std::size_t day = 0;
  std::size_t days_left = 0;  // in the month, after this day
};
[[nodiscard]] Date date_at(Minute clock);

/// Parses a time in RFC 3339, and drops any fraction of a second.
[[nodiscard]] std::optional<Time> parse_rfc3339(std::string_view text);

/// Formats fewer than 100 hours: "17:00".
[[nodiscard]] std::string to_hours_and_minutes(Minute minutes);

/// Formats a time in RFC 3339, on a clock that is `offset` ahead of UTC: "2027-01-05T22:00:00+01:00".
[[nodiscard]] std::string to_rfc3339(Time time, Minute offset);

}  // namespace konductor::window
