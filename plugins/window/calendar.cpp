#include "window/calendar.hpp"

#include <konductor/time.hpp>

#include <cstdlib>

namespace konductor::window {
namespace {

/// Formats a number from 0 to 99 with two digits: "05".
std::string two_digits(Minute number) {
  return std::to_string(100 + number).substr(1);
}

}  // namespace

std::optional<Minute> start_of_date(int year, int month, int day) {
  const auto days = plugin::detail::days_since_epoch(year, month, day);
  if (!days) return std::nullopt;
  return *days * minutes_per_day;
}

Minute minute_of_week(Minute clock) {
  constexpr Minute monday_to_epoch = 3 * minutes_per_day;  // 1970-01-01 was a Thursday
  const Minute minute = (clock + monday_to_epoch) % minutes_per_week;
  return minute < 0 ? minute + minutes_per_week : minute;
}

std::optional<Time> parse_rfc3339(std::string_view text) {
  return plugin::parse_time(text, plugin::Fraction::drop);
}

std::string to_rfc3339(Time time, Minute offset) {
  std::string text = plugin::time_text(time + (offset * micros_per_minute));
  if (offset == 0) return text;
  text.back() = offset < 0 ? '-' : '+';  // replaces the final Z
  return text + two_digits(std::abs(offset) / 60) + ":" + two_digits(std::abs(offset) % 60);
}

}  // namespace konductor::window
