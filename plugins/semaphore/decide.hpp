#pragma once

#include "semaphore/keys.hpp"
#include "semaphore/reasons.hpp"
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
  std::size_t max_grants = 128;   // per decision; the host records them and then decides again
  std::size_t max_messages = 50;  // how many waiting claims get a message; `no_wait` claims always get one
};

/// To keep a decision cheap, the host passes only the first waiting claims. These are the sums of the other claims.
struct LeftOut {
  std::int64_t units = 0;             // permits that left-out claims hold
  std::int64_t waiting = 0;           // number of left-out claims that wait
  std::size_t from = 0;               // if `waiting` is not 0: number of given claims before the first left-out one
  bool is_by_key = false;             // the host left claims out by key, so none of them can be granted now
  std::span<const KeySum> keys = {};  // permits of left-out holders, for keys that have many
};

struct Wait {
  std::size_t claim = 0;
  std::string_view reason;  // points to a string literal
  std::string message;      // may be empty
  bool parks = false;       // the host may omit the claim until the spec or a claim of its key changes
};

struct Decision {
  std::vector<std::size_t> grants;  // indices of claims, in the order in which they are served
  /// All claims that were not granted, in the order in which they are served. Empty if max_grants cut the decision
  /// short, because the next decision may grant more of them.
  std::vector<Wait> waits;
  std::vector<Denial> denials;                // also if max_grants cut the decision short; they are not in `waits`
  std::vector<std::size_t> replaced;          // holders that are asked to leave for a newer claim of their key
  std::optional<std::int64_t> look_again_at;  // when aging alone makes a grant possible; absent: never
  /// With turns: the claim for which permits were left free. Later decisions must get it with `stays_first`.
  std::optional<std::size_t> stays_first;
  Status status;
  std::string_view ready_reason;
  std::string ready_message;
  bool needs_more = false;  // the decision needs claims that were left out; ignore all else here
};

/// Serves claims strictly in queue order (order/line.hpp). If the first claim fits the limit but not the free permits,
/// no claim overtakes it, so large claims do not starve. A claim above the limit is skipped, and a `no_wait` claim
/// blocks nothing. Holders keep their permits, whatever the limit is. `now` matters only with priorityAging or turns.
/// A claim whose key is full blocks only that key; Keys explains this and `keyed`. With perKey, `left_out` must be
/// empty or have `is_by_key`.
Decision decide(const Spec& spec, std::span<const ClaimIn> claims, const Limits& limits, std::int64_t now = 0,
                const LeftOut& left_out = {}, std::span<const KeyIn> keyed = {});

/// Returns a warning if an override is above spec.permits. The CRD allows that, so that users can lower spec.permits
/// quickly.
[[nodiscard]] std::optional<std::string> find_override_warning(const Spec& spec);

}  // namespace konductor::semaphore
