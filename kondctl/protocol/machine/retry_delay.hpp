#pragma once

#include "kube/client/clock.hpp"
#include "kube/client/retry.hpp"
#include "kube/values/error.hpp"

#include <cstdint>

namespace konductor::kondctl {

/// Random numbers that spread out clients which started together. The same seed gives the same numbers.
class Jitter {
 public:
  explicit Jitter(std::uint64_t seed) : random_(seed) {}

  [[nodiscard]] double next();  // in [0, 1)

 private:
  std::uint64_t random_;
};

/// Exponential back-off with seeded jitter. It respects the server's Retry-After.
class RetryDelay {
 public:
  RetryDelay(kube::Duration first, kube::Duration max, std::uint64_t seed) : backoff_(first, max), jitter_(seed) {}

  [[nodiscard]] kube::Duration next(const Error& error);
  [[nodiscard]] kube::Duration next() { return next(Error{}); }
  void reset() { backoff_.reset(); }
  [[nodiscard]] double jitter() { return jitter_.next(); }  // a new number in [0, 1) each time

 private:
  kube::Backoff backoff_;
  Jitter jitter_;
};

}  // namespace konductor::kondctl
