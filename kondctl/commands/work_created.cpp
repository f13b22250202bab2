#include "kondctl/commands/work_created.hpp"

#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <optional>
#include <string>

namespace konductor::kondctl {
namespace {

/// Since 2001 a Unix time has 10 digits in seconds, or 13 in milliseconds. Other lengths are likely build numbers.
std::optional<kube::WallTime> parse_unix_time(std::string text) {
  constexpr std::size_t seconds_digits = 10;
  if (text.starts_with('@')) text.erase(0, 1);  // as in "@1705314600"
  if (text.find('.') == seconds_digits) {
    text.erase(seconds_digits, 1);  // the digits of the fraction stay
  } else if (text.size() != seconds_digits && text.size() != seconds_digits + 3) {
    return std::nullopt;
  }
  if (!std::ranges::all_of(text, kube::is_digit)) return std::nullopt;
  text.resize(seconds_digits + 6, '0');  // pad to microseconds
  return kube::WallTime{kube::Duration{std::stoll(text)}};
}

/// Parses a date and time with a zone. `text` must be in lower case.
std::optional<kube::WallTime> parse_zoned_time(std::string text) {
  constexpr std::size_t day_end = 10;  // the length of "2024-01-15"
  const std::size_t clock_end = text.find_first_not_of("0123456789:.", day_end + 1);
  if (clock_end == std::string::npos || (text[day_end] != 't' && text[day_end] != ' ')) return std::nullopt;
  text[day_end] = 'T';
  std::string zone(kube::trimmed(std::string_view(text).substr(clock_end)));
  if (zone == "z" || zone == "utc" || zone == "+0000 utc") zone = "+00:00";
  if (zone.size() == 3) zone += "00";                                                    // "+02"
  if (zone.size() == 5) zone = fmt::format("{}:{}", zone.substr(0, 3), zone.substr(3));  // "+0200"
  const auto time = kube::parse_rfc3339(text.substr(0, clock_end) + zone);
  return time ? std::optional(*time) : std::nullopt;
}

Error bad_work_time(std::string_view why) {
  return {Errc::bad_config, fmt::format("--work-created {}", why)};
}

}  // namespace

Result<kube::WallTime> parse_work_created(std::string_view value) {
  const std::string text = kube::in_lower_case(kube::trimmed(value));
  if (text.empty()) return std::unexpected(bad_work_time("is empty: is its variable set?"));
  auto time = parse_unix_time(text);
  if (!time) time = parse_zoned_time(text);
  if (time && *time > kube::WallTime{}) return *time;
  const std::string shown = kube::quoted(value);
  if (time) return std::unexpected(bad_work_time(shown + " is not after the start of 1970: is its variable set?"));
  if (parse_zoned_time(text + "z"))
    return std::unexpected(bad_work_time(shown + " has no time zone: add Z for UTC, or one like +02:00"));
  return std::unexpected(
      bad_work_time(shown + " is no time: write 2024-01-15T10:30:00Z, or seconds since 1970. `git log -1 --format=%cI` "
                            "prints the time of a commit"));
}

Result<void> check_work_created(std::span<const ActionOptions* const> claims, kube::WallTime now) {
  constexpr std::chrono::minutes clock_skew{1};
  const ActionOptions* dated = nullptr;  // a claim with the flag, if possible of a kind that uses it
  bool has_identity = false;             // a claim of such a kind has a key
  for (const ActionOptions* options : claims) {
    const auto& created = options->claim.work_created;
    if (!created) continue;
    if (*created > now + clock_skew)
      return std::unexpected(
          bad_work_time(fmt::format("{} is in the future; it is {} now. Check its time zone, and both clocks",
                                    kube::to_rfc3339(*created), kube::to_rfc3339(now))));
    if (dated == nullptr || options->kind->orders_work) dated = options;
    has_identity = has_identity || (options->kind->orders_work && !options->claim.identity.empty());
  }
  if (dated == nullptr || has_identity) return {};
  if (!dated->kind->orders_work)
    return std::unexpected(
        bad_work_time("has no effect, because none of these kinds prefers newer work: leave it out"));
  return std::unexpected(
      bad_work_time(fmt::format("orders the work of one {0}: give the {0} too", dated->kind->identity_field)));
}

}  // namespace konductor::kondctl
