#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

namespace konductor::order {

inline constexpr std::int32_t priority_bound = 1'000'000;  // a priority is from minus this value to this value
inline constexpr std::int64_t min_aging = 1'000'000;       // microseconds, like max_aging
inline constexpr std::int64_t max_aging = 8760LL * 3600 * 1'000'000;

/// The fields of a primitive's spec that change the order of its claims.
struct Rules {
  std::int64_t priority_aging = 0;  // microseconds of waiting that raise a priority by 1; 0: waiting raises none
  std::optional<std::int32_t> max_priority = std::nullopt;  // claims with a higher priority count as having this one
  bool takes_turns = false;      // spec.fairness is Namespace: round robin among claims of equal priority
  bool keys_take_turns = false;  // round robin by key; with `takes_turns`, within each namespace
};

/// The fields of a claim that decide its position in the queue.
struct Claim {
  bool holds = false;      // phase Granted, Revoking or unknown; otherwise the claim waits
  std::int64_t units = 1;  // values below 1 count as 1
  bool no_wait = false;    // if this decision does not grant the claim, the host denies it
  std::int64_t priority = 0;
  std::int64_t created = 0;      // microseconds since the Unix epoch
  std::string_view ns = {};      // the claim's namespace
  std::int64_t last_served = 0;  // for round robin: the namespace's last fencing token; the lowest is next
  // Only for round robin by key:
  std::string_view key = {};
  std::int64_t key_last_served = 0;  // higher: the key was served more recently
  bool is_ungrantable = false;       // the claim cannot be granted, so the round robin skips it
};

constexpr std::int64_t units_of(const Claim& claim) noexcept {
  return std::max<std::int64_t>(claim.units, 1);
}

}  // namespace konductor::order
