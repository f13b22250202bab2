#pragma once

#include "kube/client/clock.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::engine {

/// Notices that the API server's clock has moved against the monotonic clock, in one step or in many small steps.
class ClockJumpDetector {
 public:
  /// Returns true if the offset between the clocks differs by more than `tolerance` from any offset since the last
  /// jump. So no timer that was computed from the server's time is wrong by more than that.
  bool detect(kube::Now now) {
    const kube::Duration offset = now.server.time_since_epoch() - now.mono.time_since_epoch();
    lowest_ = std::min(lowest_, offset);
    highest_ = std::max(highest_, offset);
    if (highest_ - lowest_ <= tolerance) return false;
    lowest_ = offset;
    highest_ = offset;
    return true;
  }

 private:
  static constexpr std::chrono::seconds tolerance{2};  // kube::Now::server is accurate to about a second

  kube::Duration lowest_ = kube::Duration::max();
  kube::Duration highest_ = kube::Duration::min();
};

}  // namespace konductor::engine
