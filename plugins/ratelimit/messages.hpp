#pragma once

#include "ratelimit/codec.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::ratelimit {

inline std::string rate_text(const Rate& rate, const Spec& spec) {
  return std::to_string(rate.limit) + " per " + spec.per_text;
}

inline std::string debt_text(std::int64_t debt) {
  return std::to_string(debt) + " in debt after charges";
}

inline std::string seconds_until(std::int64_t time, std::int64_t now) {
  return std::to_string(static_cast<std::int64_t>(divided_up(Wide{time} - now, second))) + "s";  // rounded up
}

inline std::string summary_of(const Spec& spec) {
  const auto text = [&spec](const Rate& rate) {
    return rate_text(rate, spec) + ", and up to " + std::to_string(rate.burst) + " at once";
  };
  return "grants " + text(spec.total) + (spec.per_key ? "; to each key " + text(*spec.per_key) : "");
}

/// Returns a warning if a key's limit or burst is above the total. The CRD allows that, so that users can lower the
/// total quickly.
inline std::optional<std::string> find_per_key_warning(const Spec& spec) {
  if (!spec.per_key || spec.total.limit == 0) return std::nullopt;
  if (spec.per_key->limit > spec.total.limit) return "perKey.limit is above limit, so no key gets that much";
  if (spec.per_key->burst > spec.total.burst) return "perKey.burst is above burst, so no key gets that much";
  return std::nullopt;
}

}  // namespace konductor::ratelimit
