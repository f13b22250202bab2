#pragma once

#include "kube/client/clock.hpp"

#include <string>
#include <string_view>

namespace konductor::jobs {

/// Remembers since when a state has been the same.
class StateTimer {
 public:
  /// Takes any string that identifies the present state, and returns when that state began.
  kube::MonoTime since(std::string_view state, kube::MonoTime now) {
    if (state != state_) since_ = now;
    state_ = state;
    return since_;
  }

 private:
  std::string state_;
  kube::MonoTime since_{};
};

}  // namespace konductor::jobs
