#pragma once

#include "kube/client/clock.hpp"

namespace konductor::kube {

/// Limits a rate: `burst` at once, then `per_second` evenly (generic cell rate algorithm).
class Pacer {
 public:
  /// There is no limit if `per_second` is 0.
  Pacer(int per_second, int burst);

  /// Returns when the next place may be used: `now` or later. Reserves nothing.
  [[nodiscard]] MonoTime next(MonoTime now) const noexcept;
  /// Reserves the next place, and returns when it may be used: `now` or later.
  MonoTime reserve(MonoTime now) noexcept;
  /// Returns false, and reserves nothing, if there is no place now. For requests that are better dropped than late.
  bool take(MonoTime now) noexcept;

 private:
  Duration interval_;
  Duration tolerance_;
  MonoTime due_{};  // when the next place would be due without a burst
};

}  // namespace konductor::kube
