#include "kondctl/commands/retry_after.hpp"

#include "kondctl/commands/command_tree.hpp"
#include "kondctl/commands/flag_value.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <sstream>
#include <string>
#include <vector>

namespace konductor::kondctl {
namespace {

// This is about 31 years. A number of at least this many seconds is read as a Unix time, and not as a delay.
constexpr kube::Duration first_unix_time = std::chrono::seconds{1'000'000'000};

/// Reads "Sun, 06 Nov 1994 08:49:37 GMT", "Sunday, 06-Nov-94 08:49:37 GMT" and "Sun Nov  6 08:49:37 1994".
std::optional<kube::WallTime> parse_any_http_date(std::string_view text) {
  std::string plain = kube::in_lower_case(text);
  const auto clock_at = std::ranges::find(plain, ':');
  std::replace(plain.begin(), clock_at, '-', ' ');
  std::replace(plain.begin(), clock_at, ',', ' ');
  std::istringstream stream(plain);
  std::vector<std::string> parts;
  for (std::string part; stream >> part;) parts.push_back(part);
  // Bring asctime's order into that of the other forms: weekday, day, month, year, time, zone.
  if (parts.size() == 5) parts = std::vector<std::string>{parts[0], parts[2], parts[1], parts[4], parts[3], "gmt"};
  if (parts.size() != 6) return std::nullopt;

  constexpr std::string_view months = " jan feb mar apr may jun jul aug sep oct nov dec ";
  const std::size_t month_at = months.find(' ' + parts[2] + ' ');  // each month takes 4 characters
  if (month_at == std::string_view::npos) return std::nullopt;
  std::string& year = parts[3];
  // The years 00 to 68 mean 2000 to 2068, and 69 to 99 mean 1969 to 1999, as in POSIX, Go and Python.
  if (year.size() == 2) year = fmt::format("{}{}", year < "69" ? 20 : 19, year);
  std::string& zone = parts[5];
  if (zone.size() == 5) zone = fmt::format("{}:{}", zone.substr(0, 3), zone.substr(3));  // "+0200" to "+02:00"
  if (zone == "gmt" || zone == "utc") zone = "+00:00";
  const std::size_t month = month_at / 4 + 1;
  const std::string& day = parts[1];
  const std::string& time_of_day = parts[4];
  const auto time = kube::parse_rfc3339(fmt::format("{}-{:02}-{:0>2}T{}{}", year, month, day, time_of_day, zone));
  if (!time) return std::nullopt;
  return *time;
}

/// Reads "30", "0.5", "-1", "1m30s" or a Unix time. The result may be negative.
std::optional<kube::Duration> parse_retry_delay(std::string_view text, kube::WallTime now) {
  const bool is_negative = text.starts_with('-');
  if (is_negative) text.remove_prefix(1);
  const bool is_number = text.find_first_not_of("0123456789.") == std::string_view::npos;
  const auto delay = kube::parse_duration(fmt::format("{}{}", text, is_number ? "s" : ""));
  if (!delay) return std::nullopt;
  if (is_negative) return -*delay;
  const bool is_unix_time = is_number && *delay >= first_unix_time;
  return is_unix_time ? kube::WallTime{*delay} - now : *delay;
}

}  // namespace

std::optional<kube::Duration> parse_retry_after(std::string_view text, kube::WallTime now) {
  kube::Duration max_delay{0};
  if (const auto date = parse_any_http_date(text)) return std::max(max_delay, *date - now);
  if (const auto date = kube::parse_rfc3339(kube::trimmed(text))) return std::max(max_delay, *date - now);
  // If a proxy adds the header again, HTTP clients join the values with ", ".
  for (std::size_t from = 0; from <= text.size();) {
    const std::size_t end = std::min(text.find(", ", from), text.size());
    const auto delay = parse_retry_delay(kube::trimmed(text.substr(from, end - from)), now);
    if (!delay) return std::nullopt;
    max_delay = std::max(max_delay, *delay);
    from = end + 2;
  }
  return max_delay;
}

const core::FlagDeclaration* retry_after_flag(const core::KindDeclaration& kind,
                                              const core::CommandDeclaration& command) {
  if (!asks_for_no_units(kind, command)) return nullptr;
  for (const core::FlagDeclaration& flag : command.flags) {
    if (flag.name != "retry-after" || flag.type != core::ValueType::duration) continue;
    const bool is_alternative = command.flag_for(flag.path) != &flag;
    if (is_alternative) return &flag;
  }
  return nullptr;
}

Result<bool> resolve_retry_after(ActionOptions& options, kube::WallTime now) {
  const std::optional<std::string>& text = options.claim.retry_after;
  const auto* flag = text ? retry_after_flag(*options.kind, *options.command) : nullptr;
  if (flag == nullptr) return true;
  const auto delay = parse_retry_after(*text, now);
  if (!delay)
    return std::unexpected(
        Error{Errc::bad_config,
              fmt::format("--retry-after must be seconds or an HTTP date, not {}; if the response has no such "
                          "header, use --{}",
                          kube::quoted(*text), options.command->flag_for(flag->path)->name)});
  if (*delay == kube::Duration{0}) return false;
  const kube::Duration rounded = std::chrono::ceil<std::chrono::milliseconds>(*delay);
  const kube::Duration allowed = std::clamp(rounded, kube::Duration{flag->minimum}, kube::Duration{flag->maximum});
  const auto value = parse_declared_flag(*flag, kube::to_string(allowed));
  if (!value) return std::unexpected(value.error());
  options.fields.push_back({flag->path, *value});
  return true;
}

}  // namespace konductor::kondctl
