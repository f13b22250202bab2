#pragma once

#include "semaphore/keys.hpp"
#include "semaphore/types.hpp"

#include <konductor/plugin.h>

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::semaphore {

struct Limits {
  std::size_t max_grants = 128;   // most grants of one decision; the host records them and then decides again
  std::size_t max_messages = 50;  // so many waiting claims get a message; claims that do not wait always get one
};

/// Sums of the claims that the host left out of the decision's input.
struct LeftOut {
  std::int64_t units = 0;    // permits that left-out claims hold
  std::int64_t waiting = 0;  // number of left-out claims that wait
  std::size_t from = 0;      // if `waiting` is not 0: number of given claims before the first left-out one
  bool is_by_key = false;    // the waiting ones are parked, and the holders have other keys or are in `keys`
  std::span<const KeySum> keys = {};
};

struct Wait {
  std::size_t claim = 0;
  std::string_view reason;  // points to a string literal
  std::string message;      // may be empty
  bool parks = false;       // only a change of the spec or of a claim of its key ends this wait
};

struct Decision {
  std::vector<std::size_t> grants;  // indices of claims, in the order in which they are served
  /// All claims that were not granted, in the order in which they are served. Empty if max_grants cut the decision
  /// short, because the next decision may grant more of them.
  std::vector<Wait> waits;
  std::vector<Denial> denials;                // also if max_grants cut the decision short; they are not in `waits`
  std::vector<std::size_t> replaced;          // holders that are asked to leave for a newer claim of their key
  std::optional<std::int64_t> look_again_at;  // then priorityAging alone makes a grant possible; absent: it never does
  Status status;
  std::string_view ready_reason;
  std::string ready_message;
  bool needs_more = false;  // the decision needs claims that were left out; ignore all else here
};

/// The reasons of a Wait.
inline constexpr std::string_view waiting = "Waiting";             // the claim's turn has not come
inline constexpr std::string_view exceeds_limit = "ExceedsLimit";  // the claim asks for more than the limit
inline constexpr std::string_view paused = "Paused";               // the limit is 0
inline constexpr std::string_view key_busy = "KeyBusy";      // holders or earlier claims have the permits of its key
inline constexpr std::string_view key_paused = "KeyPaused";  // an override gives its key 0 permits
inline constexpr std::string_view announced = "Announced";
inline constexpr std::string_view order_unknown = KONDUCTOR_ORDER_UNKNOWN;

/// Serves claims strictly in their order (order/line.hpp). If the first one fits the limit but not what is free, nobody
/// overtakes it. So large requests do not starve. A claim that exceeds the limit is skipped. A claim that does not wait
/// blocks nobody. Holders keep their permits, whatever the limit is. `now` matters only with priorityAging.
/// A claim whose key is full is skipped, and blocks only its key: see Keys, also for `keyed`. With perKey claims may be
/// left out only by key.
Decision decide(const Spec& spec, std::span<const ClaimIn> claims, const Limits& limits, std::int64_t now = 0,
                const LeftOut& left_out = {}, std::span<const KeyIn> keyed = {});

/// The API server lets spec.permits fall below an override, so that nothing hinders a person who must lower it quickly.
/// Returns a sentence if it has, and otherwise an empty text.
std::string excess_of_overrides(const Spec& spec);

}  // namespace konductor::semaphore
