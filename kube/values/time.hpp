#pragma once

#include "kube/values/error.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::kube {

/// Microseconds since the Unix epoch, by the API server's clock. Never compare it with our own wall clock.
using WallTime = std::chrono::time_point<std::chrono::system_clock, std::chrono::microseconds>;
using Duration = std::chrono::microseconds;

/// Parses RFC 3339 by the rules of plugin::parse_time().
Result<WallTime> parse_rfc3339(std::string_view text);
/// "2024-01-15T10:30:00Z": metav1.Time.
std::string to_rfc3339(WallTime time);
/// "2024-01-15T10:30:00.123456Z": metav1.MicroTime.
std::string to_rfc3339_micro(WallTime time);
/// Parses the Date header of HTTP (RFC 9110 5.6.7, IMF-fixdate).
std::optional<WallTime> parse_http_date(std::string_view text);

/// Parses a duration as Go and Kubernetes write it: "5m", "1h30m", "1.5s", "250ms". A number without a unit, a sign or
/// an empty text is Errc::invalid. The error says what to write instead ("90" -> write "90s").
Result<Duration> parse_duration(std::string_view text);
/// Like parse_duration(), for flags and annotations: "7d" and "1d12h" count too. Kubernetes knows no days, so store
/// to_string() of the result.
Result<Duration> parse_duration_with_days(std::string_view text);
/// Writes a duration in its shortest form: "1h30m", "10m", "1.5s".
std::string to_string(Duration duration);

}  // namespace konductor::kube
