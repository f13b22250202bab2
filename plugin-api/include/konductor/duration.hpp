#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

/// Parses durations as Kubernetes writes them: "90s", "5m", "1h30m". Use it for the primitive's spec; the host itself
/// parses declared claim fields and flags.
namespace konductor::plugin {

/// Returns microseconds, rounded down. Returns nothing for empty text, a missing unit, a sign, or more than 292 years.
std::optional<std::int64_t> parse_duration(std::string_view text) noexcept;
/// Like parse_duration(), and a day is 24 hours: "7d", "1d12h". Not for a field that Kubernetes reads as a duration.
std::optional<std::int64_t> parse_typed_duration(std::string_view text) noexcept;

// ---------------------------------------------------------------- implementation

namespace detail {

struct DurationUnit {
  std::string_view name;
  std::int64_t nanoseconds;
};
// Longer names come before their prefixes: "ms" before "m".
inline constexpr DurationUnit duration_units[] = {{"ns", 1},
                                                  {"us", 1'000},
                                                  {"\xc2\xb5s", 1'000},  // micro sign
                                                  {"\xce\xbcs", 1'000},  // Greek mu
                                                  {"ms", 1'000'000},
                                                  {"s", 1'000'000'000},
                                                  {"m", 60'000'000'000},
                                                  {"h", 3'600'000'000'000},
                                                  {"d", 86'400'000'000'000}};

inline constexpr std::int64_t max_duration = std::numeric_limits<std::int64_t>::max();  // nanoseconds

inline std::string_view take_digits(std::string_view& text) noexcept {
  const std::size_t end = text.find_first_not_of("0123456789");
  const std::string_view digits = text.substr(0, end);
  text.remove_prefix(digits.size());
  return digits;
}

/// Removes the unit from the start of `text`, and returns it. Returns null if there is none.
inline const DurationUnit* take_unit(std::string_view& text) noexcept {
  for (const DurationUnit& unit : duration_units) {
    // NOLINTNEXTLINE(modernize-use-starts-ends-with): C++17
    if (text.substr(0, unit.name.size()) != unit.name) continue;
    text.remove_prefix(unit.name.size());
    return &unit;
  }
  return nullptr;
}

/// Adds whole.fraction units to `total`. Returns false on overflow.
inline bool add_duration(std::int64_t& total, std::string_view whole, std::string_view fraction,
                         std::int64_t unit) noexcept {
  std::int64_t count = 0;
  for (const char digit : whole) {
    if (count > (max_duration - (digit - '0')) / 10) return false;
    count = count * 10 + (digit - '0');
  }
  if (count > (max_duration - total) / unit) return false;
  total += count * unit;
  for (const char digit : fraction) {
    unit /= 10;
    const std::int64_t part = (digit - '0') * unit;
    if (part > max_duration - total) return false;
    total += part;
  }
  return true;
}

enum class DurationFault { none, no_number, no_unit, unknown_unit, too_long };

/// Adds the nanoseconds of `text` to `total`. The host uses this too, and explains the fault.
inline DurationFault read_duration(std::string_view text, std::int64_t& total, bool takes_days = false) noexcept {
  do {
    const std::string_view whole = take_digits(text);
    std::string_view fraction;
    if (!text.empty() && text.front() == '.') {
      text.remove_prefix(1);
      fraction = take_digits(text);
    }
    if (whole.empty() && fraction.empty()) return DurationFault::no_number;
    if (text.empty()) return DurationFault::no_unit;
    const DurationUnit* unit = take_unit(text);
    if (unit == nullptr || (unit->name == "d" && !takes_days)) return DurationFault::unknown_unit;
    if (!add_duration(total, whole, fraction, unit->nanoseconds)) return DurationFault::too_long;
  } while (!text.empty());
  return DurationFault::none;
}

}  // namespace detail

inline std::optional<std::int64_t> parse_typed_duration(std::string_view text) noexcept {
  std::int64_t total = 0;
  if (detail::read_duration(text, total, /*takes_days=*/true) != detail::DurationFault::none) return std::nullopt;
  return total / 1000;
}

inline std::optional<std::int64_t> parse_duration(std::string_view text) noexcept {
  // NOLINTNEXTLINE(readability-container-contains): C++17
  return text.find('d') == std::string_view::npos ? parse_typed_duration(text) : std::nullopt;
}

}  // namespace konductor::plugin
