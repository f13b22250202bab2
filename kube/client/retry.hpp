#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

namespace konductor::kube {

struct Retry {
  /// The pause doubles from `first` to `max`. After an error that is not retryable, it is `max` at once.
  struct Pauses {
    Duration first;
    Duration max;
  };

  /// Call this when a request has failed. Delays the next request, by at least the server's Retry-After.
  void fail(const Error& error, const Pauses& pauses, MonoTime now);
  /// Call this when a request succeeded, but its result is not final yet. Delays the next request, with back-off.
  void poll_later(Duration first, MonoTime now);

  MonoTime not_before{};
  int failures = 0;  // calls of fail() and poll_later(); each doubles the pause
};

/// After this many consecutive failures, which take about three seconds, a status condition reports the problem.
inline constexpr int many_failures = 6;

/// Returns Retry-After as a duration, but at most 30 s, so that a server cannot stop the client for an hour.
[[nodiscard]] Duration requested_pause(int retry_after_s) noexcept;

/// Exponential back-off. It has no random source of its own: the caller passes `jitter`.
class Backoff {
 public:
  Backoff(Duration first, Duration max) : first_(first), max_(max), next_(first) {}

  /// Returns the delay before the next attempt, and doubles the step up to `max`. `jitter` in [0, 1) places the delay
  /// between half a step and a whole one. The delay is at least `at_least`, the server's Retry-After.
  Duration next(double jitter, Duration at_least = Duration{0});

  void reset() { next_ = first_; }

 private:
  Duration first_;
  Duration max_;
  Duration next_;
};

}  // namespace konductor::kube
