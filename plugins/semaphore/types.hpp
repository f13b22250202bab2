#pragma once

#include "order/types.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::semaphore {

inline constexpr std::int32_t max_permits = 1'000'000;
inline constexpr std::size_t max_overrides = 1000;

/// What a new claim does to the older claims of its key and namespace.
enum class WhenBusy {
  queue,        // the new claim waits behind them
  keep_newest,  // older waiting claims are denied
  replace       // older waiting claims are denied, and holders are revoked
};

struct PerKey {
  std::int32_t permits = 1;  // 1 to max_permits
  WhenBusy when_busy = WhenBusy::queue;
  std::map<std::string, std::int32_t, std::less<>> overrides = {};  // 0 pauses a key

  [[nodiscard]] std::int64_t limit_of(std::string_view key) const {
    const auto found = overrides.find(key);
    return found == overrides.end() ? permits : found->second;
  }
};

struct Spec {
  std::int32_t permits = 0;  // 0 to max_permits
  order::Rules order = {};
  std::optional<PerKey> per_key = std::nullopt;  // absent: claims have no keys
};

using ClaimIn = order::Claim;

enum class Phase {
  ready,    // grants permits
  paused,   // the limit is 0
  draining  // the limit was lowered, and more permits are held
};

/// The Semaphore's status. It includes the grants of the same decision.
struct Status {
  Phase phase = Phase::ready;
  std::int64_t permits = 0;  // the limit that this decision applied; spec.permits may be newer
  std::int64_t in_use = 0;
  std::int64_t available = 0;
  std::int64_t waiting = 0;

  bool operator==(const Status&) const = default;
};

}  // namespace konductor::semaphore
