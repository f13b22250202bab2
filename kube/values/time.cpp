#include "kube/values/time.hpp"

#include "kube/values/text.hpp"

#include <konductor/duration.hpp>
#include <konductor/time.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <format>

namespace konductor::kube {
namespace {

/// RFC 3339 can only write the years 0 to 9999.
WallTime clamp_to_years(WallTime time) {
  using namespace std::chrono_literals;
  const WallTime first{std::chrono::sys_days{0y / 1 / 1}};
  const WallTime last{std::chrono::sys_days{9999y / 12 / 31} + 24h - 1us};
  return std::clamp(time, first, last);
}

Error invalid_duration(std::string_view text, const std::string& why) {
  return {Errc::invalid, fmt::format("duration {} {}", kube::quoted(text), why)};
}

std::size_t count_digits(std::string_view text) noexcept {
  return static_cast<std::size_t>(std::ranges::find_if_not(text, is_digit) - text.begin());
}

/// Appends `value / scale` as a decimal fraction, and `unit`. `scale` is a power of ten. Appends nothing for 0.
void append_fixed(std::string& text, std::uint64_t value, std::uint64_t scale, std::string_view unit) {
  if (value == 0) return;
  text += std::to_string(value / scale);
  if (value % scale != 0) {
    std::string fraction = std::to_string(scale + value % scale).substr(1);  // adding `scale` keeps leading zeros
    fraction.erase(fraction.find_last_not_of('0') + 1);
    text += '.' + fraction;
  }
  text += unit;
}

Result<Duration> duration_in(std::string_view text, bool takes_days) {
  const auto with_advice = [text](std::string_view why, std::string_view seconds_example = "90") {
    return invalid_duration(text, fmt::format(R"({}: write "{}s", "5m" or "1h30m")", why, seconds_example));
  };
  if (text.empty()) return std::unexpected(with_advice("is empty"));
  if (text.front() == '-' || text.front() == '+') return std::unexpected(with_advice("has a sign"));
  std::int64_t total_ns = 0;
  using Fault = plugin::detail::DurationFault;
  switch (plugin::detail::read_duration(text, total_ns, takes_days)) {
    case Fault::none: break;
    case Fault::no_number: return std::unexpected(with_advice("is not understood"));
    case Fault::no_unit: {
      // If the user wrote a plain number, the advice shows that number as seconds.
      const bool is_short_number = count_digits(text) == text.size() && text.size() < 10;
      return std::unexpected(is_short_number ? with_advice("has no unit", text) : with_advice("has no unit"));
    }
    case Fault::unknown_unit:
      if (takes_days) return std::unexpected(with_advice("has an unknown unit (known: d, h, m, s, ms, us)"));
      return std::unexpected(with_advice("has an unknown unit (known: h, m, s, ms, us)"));
    case Fault::too_long: return std::unexpected(invalid_duration(text, "is too long"));
  }
  return std::chrono::floor<Duration>(std::chrono::nanoseconds{total_ns});
}

}  // namespace

Result<WallTime> parse_rfc3339(std::string_view text) {
  if (const auto time = plugin::parse_time(text)) return WallTime{Duration{*time}};
  return std::unexpected(
      Error{Errc::invalid, fmt::format("time {} is not of the form 2024-01-15T10:30:00Z", kube::quoted(text))});
}

std::string to_rfc3339(WallTime time) {
  return std::format("{:%FT%TZ}", std::chrono::floor<std::chrono::seconds>(clamp_to_years(time)));
}

std::string to_rfc3339_micro(WallTime time) {
  return std::format("{:%FT%TZ}", clamp_to_years(time));
}

std::optional<WallTime> parse_http_date(std::string_view text) {
  constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
  constexpr std::string_view weekdays = "MonTueWedThuFriSatSun";
  constexpr std::string_view shape = "___, __ ___ ____ ________ GMT";  // "Mon, 15 Jan 2024 10:30:00 GMT"
  if (!std::ranges::equal(text, shape, [](char given, char wanted) { return wanted == '_' || given == wanted; }))
    return std::nullopt;
  // Each name has three letters, so a match at any other offset spans two names.
  const auto is_name = [](std::size_t offset) { return offset != std::string_view::npos && offset % 3 == 0; };
  const std::size_t month = months.find(text.substr(8, 3));
  if (!is_name(weekdays.find(text.substr(0, 3))) || !is_name(month)) return std::nullopt;
  const auto time = parse_rfc3339(
      fmt::format("{}-{:02}-{}T{}Z", text.substr(12, 4), month / 3 + 1, text.substr(5, 2), text.substr(17, 8)));
  return time ? std::optional(*time) : std::nullopt;
}

Result<Duration> parse_duration(std::string_view text) {
  return duration_in(text, /*takes_days=*/false);
}

Result<Duration> parse_duration_with_days(std::string_view text) {
  return duration_in(text, /*takes_days=*/true);
}

std::string to_string(Duration duration) {
  const std::int64_t count = duration.count();
  if (count == 0) return "0s";
  // Unsigned, so that the most negative count has a positive counterpart.
  std::uint64_t left = count < 0 ? 0 - static_cast<std::uint64_t>(count) : static_cast<std::uint64_t>(count);
  std::string text = count < 0 ? "-" : "";
  constexpr std::uint64_t second = 1'000'000;
  append_fixed(text, left / (3600 * second), /*scale=*/1, "h");
  left %= 3600 * second;
  append_fixed(text, left / (60 * second), /*scale=*/1, "m");
  left %= 60 * second;
  const bool has_hours_or_minutes = text.size() > 1;  // the text has more than a sign
  if (left >= second || has_hours_or_minutes) {
    append_fixed(text, left, /*scale=*/second, "s");
  } else if (left >= 1000) {
    append_fixed(text, left, /*scale=*/1000, "ms");
  } else {
    append_fixed(text, left, /*scale=*/1, "us");
  }
  return text;
}

}  // namespace konductor::kube
