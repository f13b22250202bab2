#pragma once

#include "kube/values/time.hpp"

#include <chrono>

namespace konductor::kube {

/// Monotonic time as a value. kube/os reads it from CLOCK_BOOTTIME; tests and the simulation supply their own.
using MonoTime = std::chrono::time_point<std::chrono::steady_clock, std::chrono::microseconds>;

struct Now {
  MonoTime mono;
  /// The API server's wall clock: its last Date header plus our monotonic time since then. Use it only for deadlines
  /// that are stored in objects, and for display.
  WallTime server;
};

}  // namespace konductor::kube
