#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

namespace konductor::order {

inline constexpr std::int32_t priority_bound = 1'000'000;  // a priority is from minus this value to this value
inline constexpr std::int64_t min_aging = 1'000'000;       // microseconds, like max_aging
inline constexpr std::int64_t max_aging = 8760LL * 3600 * 1'000'000;
/// Microseconds after which a key or namespace that waits without a grant counts as holding nothing. The host has the
/// same time for the kinds that do not sort their claims themselves (core/decision/turns.cpp).
inline constexpr std::int64_t max_deferral = 300'000'000;

/// The fields of a primitive's spec that change the order of its claims.
struct Rules {
  std::int64_t priority_aging = 0;  // microseconds of waiting that raise a priority by 1; 0: waiting raises none
  std::optional<std::int32_t> max_priority = std::nullopt;  // claims with a higher priority count as having this one
  bool takes_turns = false;      // spec.fairness is Namespace: namespaces share the units within a priority
  bool keys_take_turns = false;  // keys share the units; with `takes_turns`, within each namespace

  [[nodiscard]] constexpr bool has_turns() const noexcept { return takes_turns || keys_take_turns; }
  /// Returns whether the order can differ from the host's.
  [[nodiscard]] constexpr bool changes_order() const noexcept {
    return priority_aging > 0 || max_priority || has_turns();
  }
};

/// The fields of a claim that decide its position in the queue.
struct Claim {
  bool holds = false;      // phase Granted, Revoking or unknown; otherwise the claim waits
  std::int64_t units = 1;  // values below 1 count as 1
  bool no_wait = false;    // if this decision does not grant the claim, the host denies it
  std::int64_t priority = 0;
  std::int64_t created = 0;  // microseconds since the Unix epoch
  std::string_view ns = {};  // the claim's namespace
  // The remaining fields matter only if keys or namespaces take turns.
  std::int64_t last_served = 0;  // the last fencing token of its namespace
  std::int64_t granted_at = 0;   // of a holder; 0: just now
  std::string_view key = {};
  std::int64_t key_last_served = 0;  // higher: the key was served more recently
  std::int64_t key_left_out = 0;     // units of its key's holders that are not among the claims; granted just now
  bool is_ungrantable = false;       // the claim cannot be granted, so it uses no turn
  bool is_key_full = false;          // the claim does not fit its key now, so it uses no turn of its namespace
  bool stays_first = false;          // units were left free for the claim, so it is the first of its priority
};

constexpr std::int64_t units_of(const Claim& claim) noexcept {
  return std::max<std::int64_t>(claim.units, 1);
}

}  // namespace konductor::order
