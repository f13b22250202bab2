#pragma once

#include "ratelimit/bucket.hpp"

#include <konductor/claim.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

/// The spec, the state and the claims of a RateLimit, and their JSON. Times and durations are in microseconds.
namespace konductor::ratelimit {

inline constexpr std::int64_t max_units = 1'000'000'000;         // of a limit, a charge, and a burst with its debt
inline constexpr std::int64_t max_period = second * 3600 * 744;  // 31 days
inline constexpr std::int64_t min_pause_duration = 1000;
inline constexpr std::int64_t max_pause_duration = max_period;
inline constexpr std::size_t max_keys = 1400;         // each takes at most 46 of the state's 65,536 bytes
inline constexpr std::size_t max_key_schedules = 48;  // keys with a running schedule, which takes 18 more bytes
/// Clients compute the units of a schedule from this constant, so it can never change.
inline constexpr std::int64_t max_schedule_time = second / 2;

struct Spec {
  Rate total;
  std::optional<Rate> per_key;
  std::int64_t max_pause = 0;   // 0: no claim may pause it
  std::string per_text = "1s";  // as the user wrote it
  std::string max_pause_text;
  std::optional<std::int64_t> max_debt;  // units that a bucket may owe beyond its burst; absent: no charges
};

/// 48 bits of a key's digest. Two keys that collide share one bucket, so neither exceeds its rate.
using KeyDigest = std::uint64_t;

/// The buckets at the time `at` of the last grant.
struct State {
  std::int64_t at = 0;
  std::int64_t per = second;        // the scale of Level::used, which counts in 1/per of a unit
  Level total;                      // its pause applies to each key too
  std::map<KeyDigest, Level> keys;  // only those whose bucket is not full
  std::int64_t max_debt = 0;        // spec.maxDebt at the time `at`
};

/// The indices of the declared claim fields.
inline constexpr std::size_t key_field = 0;
inline constexpr std::size_t pause_field = 1;
inline constexpr std::size_t charge_field = 2;
inline constexpr std::size_t truncate_field = 3;
inline constexpr std::size_t up_to_field = 4;

/// Returns false for a claim that pauses or charges the RateLimit. Such a claim does not queue.
inline bool takes_units(const plugin::Claim& claim) {
  return !claim.duration(pause_field) && !claim.integer(charge_field);
}

inline std::int64_t count_of(const plugin::Claim& claim) {
  return std::max<std::int64_t>(claim.units(), 1);
}

/// Returns nothing if the claim has no key, or if the spec has no perKey.
std::optional<KeyDigest> key_of(const plugin::Claim& claim, const Spec& spec);

std::optional<Spec> parse_spec(std::string_view json);  // nothing if the spec is invalid

/// Returns nothing if the JSON is not a valid state. A damaged state must not count as a full burst.
std::optional<State> parse_state(std::string_view json);

std::string to_json(const State& state);

}  // namespace konductor::ratelimit
