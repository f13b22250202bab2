#pragma once

#include "kube/values/time.hpp"

#include <chrono>

namespace konductor::kube {

/// Monotonic time as a value. kube/os reads the clock (CLOCK_BOOTTIME); tests and the simulation make times up.
using MonoTime = std::chrono::time_point<std::chrono::steady_clock, std::chrono::microseconds>;

struct Now {
  MonoTime mono;
  /// The API server's wall clock: its Date header, moved on by our monotonic clock. Only for durable deadlines and for
  /// people.
  WallTime server;
};

}  // namespace konductor::kube
