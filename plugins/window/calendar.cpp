#include "window/calendar.hpp"

#include <konductor/time.hpp>

#include <chrono>
#include <cstdlib>

namespace konductor::window {
namespace {

/// Formats a number from 0 to 99 with two digits: "05".
std::string two_digits(Minute number) {
  return std::to_string(100 + number).substr(1);
}

std::chrono::local_days day_at(Minute clock) {
  return std::chrono::local_days{std::chrono::floor<std::chrono::days>(std::chrono::minutes{clock})};
}

}  // namespace

std::optional<Minute> start_of_date(int year, int month, int day) {
  const auto days = plugin::detail::days_since_epoch(year, month, day);
  if (!days) return std::nullopt;
  return *days * minutes_per_day;
}

Minute start_of_day(Minute clock) {
  return std::chrono::minutes{day_at(clock).time_since_epoch()}.count();
}

Date date_at(Minute clock) {
  const auto day = day_at(clock);
  const std::chrono::year_month_day date{day};
  const auto last_day = (date.year() / date.month() / std::chrono::last).day();
  return {.weekday = std::chrono::weekday{day}.iso_encoding() - 1,
          .month = unsigned{date.month()} - 1,
          .day = unsigned{date.day()} - 1,
          .days_left = unsigned{last_day} - unsigned{date.day()}};
}

std::optional<Time> parse_rfc3339(std::string_view text) {
  return plugin::parse_time(text, plugin::Fraction::drop);
}

std::string to_hours_and_minutes(Minute minutes) {
  return two_digits(minutes / 60) + ":" + two_digits(minutes % 60);
}

std::string to_rfc3339(Time time, Minute offset) {
  std::string text = plugin::time_text(time + (offset * micros_per_minute));
  if (offset == 0) return text;
  text.back() = offset < 0 ? '-' : '+';  // replaces the final Z
  return text + to_hours_and_minutes(std::abs(offset));
}

}  // namespace konductor::window
