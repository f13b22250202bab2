#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

namespace konductor::order {

inline constexpr std::int32_t most_priority = 1'000'000;   // priorities are from -most_priority to most_priority
inline constexpr std::int64_t shortest_aging = 1'000'000;  // microseconds, like longest_aging
inline constexpr std::int64_t longest_aging = 8760LL * 3600 * 1'000'000;

/// The fields of a primitive's spec that change the order of its claims.
struct Rules {
  std::int64_t priority_aging = 0;  // microseconds of waiting that raise a priority by 1; 0: waiting raises none
  std::optional<std::int32_t> max_priority = std::nullopt;  // claims with a higher priority count as having this one
  bool takes_turns = false;      // fairness: Namespace; the claims of one level are served by namespace in turn
  bool keys_take_turns = false;  // the same by key; with `takes_turns`, within each namespace
};

/// The part of a claim that decides when it is granted.
struct Claim {
  bool holds = false;      // phase Granted, Revoking or unknown; otherwise the claim waits
  std::int64_t units = 1;  // values below 1 count as 1
  bool no_wait = false;    // if this decision does not grant the claim, the host denies it
  std::int64_t priority = 0;
  std::int64_t created = 0;      // when the claim asked, in microseconds since the Unix epoch
  std::string_view ns = {};      // the claim's namespace
  std::int64_t last_served = 0;  // if namespaces take turns: the newest token of this one; the lowest one is next
  // Only if keys take turns:
  std::string_view key = {};
  std::int64_t key_last_served = 0;  // higher: the key was served more recently
  bool misses_turn = false;          // it cannot be granted, whoever is next
};

constexpr std::int64_t units_of(const Claim& claim) noexcept {
  return std::max<std::int64_t>(claim.units, 1);
}

}  // namespace konductor::order
