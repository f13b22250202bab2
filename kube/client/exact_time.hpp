#pragma once

#include "kube/client/clock.hpp"

#include <chrono>

namespace konductor::kube {

/// Returns `now` with our own wall clock as the server's time, if the two agree.
///
/// The server tells its time in whole seconds, so our estimate of it can be in the wrong second. Whoever creates claims
/// needs more: spec.requestedAt orders the claims of one second only if it lies within that second.
[[nodiscard]] constexpr Now with_exact_time(Now now, WallTime own) noexcept {
  constexpr Duration agreement = std::chrono::seconds{2};
  if (std::chrono::abs(own - now.server) <= agreement) now.server = own;
  return now;
}

}  // namespace konductor::kube
