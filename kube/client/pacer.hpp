#pragma once

#include "kube/client/clock.hpp"

namespace konductor::kube {

/// A rate limiter: it allows `burst` requests at once, then `per_second` evenly (generic cell rate algorithm).
class Pacer {
 public:
  /// There is no limit if `per_second` is 0.
  Pacer(int per_second, int burst);

  /// Returns when the next request may be sent: `now` or later. Reserves nothing.
  [[nodiscard]] MonoTime next(MonoTime now) const noexcept;
  /// Reserves a slot for one request, and returns when it may be sent: `now` or later.
  MonoTime reserve(MonoTime now) noexcept;
  /// Reserves a slot only if one is free now. For requests that are better dropped than late.
  bool take(MonoTime now) noexcept;

 private:
  Duration interval_;   // between two requests at the steady rate; 0: no limit
  Duration tolerance_;  // how long before due_ a request of a burst may be sent
  MonoTime due_{};      // when the next request could be sent if there were no burst
};

}  // namespace konductor::kube
