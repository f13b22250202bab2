#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/retry.hpp"
#include "kube/values/error.hpp"

#include <cstdint>

namespace konductor::kondctl {

/// Random numbers that keep clients apart that began together. The same seed gives the same numbers.
class Jitter {
 public:
  explicit Jitter(std::uint64_t seed) : random_(seed) {}

  /// Returns a number in [0, 1).
  [[nodiscard]] double next();

 private:
  std::uint64_t random_;
};

/// A back-off that makes its jitter from a seed. It respects the pause that a server asks for.
class RetryDelay {
 public:
  RetryDelay(kube::Duration first, kube::Duration most, std::uint64_t seed) : backoff_(first, most), jitter_(seed) {}

  [[nodiscard]] kube::Duration next(const Error& error);
  [[nodiscard]] kube::Duration next() { return next(Error{}); }
  void reset() { backoff_.reset(); }
  /// Returns a new number in [0, 1) each time.
  [[nodiscard]] double jitter() { return jitter_.next(); }

 private:
  kube::Backoff backoff_;
  Jitter jitter_;
};

}  // namespace konductor::kondctl
