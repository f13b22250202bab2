#pragma once

#include "core/model/stall.hpp"
#include "kube/client/clock.hpp"

#include <algorithm>
#include <chrono>

namespace konductor::engine {

/// Runs from the start of a primitive's reconcile until its status shows a decision, or why there is none. If the timer
/// fires, the primitive has stalled, whatever the cause.
class StallTimer {
 public:
  /// Does nothing if the timer runs already.
  void start(kube::MonoTime now) { deadline_ = std::min<kube::MonoTime>(deadline_, now + core::stall_timeout); }
  void stop() { *this = {}; }
  /// Returns true at the timeout, and then every few seconds until stop().
  bool fire(kube::MonoTime now) {
    if (now < deadline_) return false;
    deadline_ = now + std::chrono::seconds{10};
    has_fired_ = true;
    return true;
  }

  /// Returns max() if the timer does not run.
  [[nodiscard]] kube::MonoTime deadline() const { return deadline_; }
  [[nodiscard]] bool has_fired() const { return has_fired_; }

 private:
  kube::MonoTime deadline_ = kube::MonoTime::max();
  bool has_fired_ = false;
};

}  // namespace konductor::engine
