#pragma once

#include "base/error.hpp"
#include "client/backoff.hpp"
#include "client/clock.hpp"
#include "kondctl/dialogue/jitter.hpp"

#include <cstdint>

namespace konductor::kondctl {

/// A back-off that makes its jitter from a seed. It respects the pause that a server asks for.
class RetryDelay {
 public:
  RetryDelay(runtime::Duration first, runtime::Duration most, std::uint64_t seed)
      : backoff_(first, most), jitter_(seed) {}

  [[nodiscard]] runtime::Duration next(const Error& error);
  [[nodiscard]] runtime::Duration next() { return next(Error{}); }
  void reset() { backoff_.reset(); }
  /// Returns a new number in [0, 1) each time.
  [[nodiscard]] double jitter() { return jitter_.next(); }

 private:
  runtime::Backoff backoff_;
  Jitter jitter_;
};

}  // namespace konductor::kondctl
