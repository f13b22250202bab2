#pragma once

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

}  // namespace konductor::kondctl
