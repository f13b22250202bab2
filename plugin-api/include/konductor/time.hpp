#pragma once

#include <cstdint>
#include <ctime>
#include <string>

/// Times as Kubernetes shows them in a status.
namespace konductor::plugin {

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

}  // namespace konductor::plugin
