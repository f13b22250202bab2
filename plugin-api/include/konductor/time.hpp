#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <optional>
#include <string>
#include <string_view>

/// Times as Kubernetes writes them in a spec or a status.
namespace konductor::plugin {

/// What parse_time() does with a fraction of a second. Most times of Kubernetes have whole seconds.
enum class Fraction { keep, drop };

/// Parses a time in RFC 3339, such as "2024-01-15T12:30:00.5+02:00", to microseconds since the Unix epoch, rounded
/// down. "T" and "Z" may be in lower case. A leap second, 23:59:60 in UTC, counts as the first second of the next day.
/// The API server's format `date-time` also lets some invalid times through, such as one with the offset +99:99.
std::optional<std::int64_t> parse_time(std::string_view text, Fraction fraction = Fraction::keep) noexcept;

/// Formats microseconds since the Unix epoch, at least 0, as RFC 3339 in UTC. Rounds up to a whole second, so that a
/// deadline has passed at the time shown.
inline std::string time_text(std::int64_t time) {
  const auto seconds = static_cast<std::time_t>((time + 999'999) / 1'000'000);
  std::tm utc{};
  char text[32] = {};
  gmtime_r(&seconds, &utc);
  (void)std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &utc);
  return text;
}

// ---------------------------------------------------------------- implementation

namespace detail {

/// In `shape`, 0 stands for any digit, and T matches in both letter cases.
inline bool has_shape(std::string_view text, std::string_view shape) noexcept {
  // NOLINTNEXTLINE(modernize-use-ranges): C++17
  return std::equal(text.begin(), text.end(), shape.begin(), shape.end(), [](char given, char wanted) {
    if (wanted == '0') return given >= '0' && given <= '9';
    return given == wanted || (given == 't' && wanted == 'T');
  });
}

inline int two_digits_at(std::string_view text, std::size_t at) noexcept {
  return (text[at] - '0') * 10 + (text[at + 1] - '0');
}

/// Returns nothing if there is no such date. `year` must not be negative. C++17 has no calendar, and timegm() reads the
/// file of the local time zone.
inline std::optional<std::int64_t> days_since_epoch(int year, int month, int day) noexcept {
  const bool is_leap_year = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
  const int month_days[] = {31, is_leap_year ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
  if (month < 1 || month > 12 || day < 1 || day > month_days[month - 1]) return std::nullopt;
  const int earlier_leap_years = (year + 3) / 4 - (year + 99) / 100 + (year + 399) / 400;
  int days = year * 365 + earlier_leap_years + day - 1;
  for (int earlier = 0; earlier < month - 1; ++earlier) days += month_days[earlier];
  constexpr int days_before_1970 = 719'528;
  return days - days_before_1970;
}

/// Parses "Z", "+01:00" or "-03:30" to minutes.
inline std::optional<int> parse_utc_offset(std::string_view text) noexcept {
  if (text == "Z" || text == "z") return 0;
  if (!has_shape(text, "+00:00") && !has_shape(text, "-00:00")) return std::nullopt;
  const int hours = two_digits_at(text, 1);
  const int minutes = two_digits_at(text, 4);
  if (hours > 23 || minutes > 59) return std::nullopt;
  return (text.front() == '-' ? -1 : 1) * (hours * 60 + minutes);
}

}  // namespace detail

inline std::optional<std::int64_t> parse_time(std::string_view text, Fraction fraction) noexcept {
  constexpr std::string_view shape = "0000-00-00T00:00:00";
  if (!detail::has_shape(text.substr(0, shape.size()), shape)) return std::nullopt;
  const auto field = [text](std::size_t at) { return detail::two_digits_at(text, at); };
  const auto days = detail::days_since_epoch(field(0) * 100 + field(2), field(5), field(8));
  const int hour = field(11);
  const int minute = field(14);
  const int second = field(17);

  std::string_view rest = text.substr(shape.size());
  std::int64_t microseconds = 0;
  if (detail::has_shape(rest.substr(0, 2), ".0")) {
    rest.remove_prefix(1);
    for (std::int64_t unit = 100'000; detail::has_shape(rest.substr(0, 1), "0"); unit /= 10) {
      if (fraction == Fraction::keep) microseconds += (rest.front() - '0') * unit;
      rest.remove_prefix(1);
    }
  }
  const auto offset = detail::parse_utc_offset(rest);
  if (!days || !offset || hour > 23 || minute > 59) return std::nullopt;

  const std::int64_t seconds = ((*days * 24 + hour) * 60 + minute - *offset) * 60 + second;
  const bool is_leap_second = second == 60 && seconds % 86'400 == 0;
  if (second > 59 && !is_leap_second) return std::nullopt;
  return seconds * 1'000'000 + microseconds;
}

}  // namespace konductor::plugin
