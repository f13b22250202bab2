#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

namespace konductor::kube {

/// The back-off of one object after requests that failed.
struct Retry {
  /// The pause between two requests doubles from `first` to `max`. It is `max` at once if the server refuses the
  /// request itself.
  struct Pauses {
    Duration first;
    Duration max;
  };

  /// Call this when a request has failed. The next one waits, for at least as long as the server asked.
  void fail(const Error& error, const Pauses& pauses, MonoTime now);
  /// Call this when an answer did not say enough yet. The next request waits, although no request failed.
  void poll_later(Duration first, MonoTime now);

  MonoTime not_before{};
  int failures = 0;
};

/// After so many failures in a row, which take about three seconds, a condition says so.
inline constexpr int many_failures = 6;

/// Returns the pause that a server asked for by Retry-After, but with an upper limit. A server that asks for an hour
/// must not stop the client for an hour.
[[nodiscard]] Duration requested_pause(int retry_after_s) noexcept;

/// Exponential back-off. It has no random source of its own: the caller passes `jitter`.
class Backoff {
 public:
  Backoff(Duration first, Duration max) : first_(first), most_(max), next_(first) {}

  /// Returns how long to wait before the next attempt, and doubles the step up to its limit. The wait is between half
  /// of the step and all of it, by `jitter` in [0, 1). It is at least `at_least`, which a server asked for.
  Duration next(double jitter, Duration at_least = Duration{0});

  /// Starts again with the first step.
  void reset() { next_ = first_; }

 private:
  Duration first_;
  Duration most_;
  Duration next_;
};

}  // namespace konductor::kube
