#pragma once

#include "kube/client/clock.hpp"

#include <chrono>

namespace konductor::kube {

/// Replaces the estimate of the server's time by our own wall clock, if the two differ by at most 2 s.
///
/// The Date header has whole seconds, so the estimate can be in the wrong second. That is too coarse for a new claim:
/// its spec.requestedAt orders claims of the same creationTimestamp only if it lies within that second.
[[nodiscard]] constexpr Now with_exact_time(Now now, WallTime own) noexcept {
  constexpr Duration agreement = std::chrono::seconds{2};
  if (std::chrono::abs(own - now.server) <= agreement) now.server = own;
  return now;
}

}  // namespace konductor::kube
