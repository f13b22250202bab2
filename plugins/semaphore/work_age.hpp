#pragma once

#include <algorithm>
#include <cstdint>
#include <tuple>

namespace konductor::semaphore {

/// When the work of a claim was created. konductor_claim explains the members.
struct WorkAge {
  std::int64_t created = 0;
  std::int64_t sequence = 0;

  [[nodiscard]] std::int64_t second() const { return created / 1'000'000; }
  [[nodiscard]] bool is_workload() const { return sequence != 0; }
  /// Within one second, times compare only with times (0), and sequences with sequences (1). -1: with nothing.
  [[nodiscard]] std::int64_t scale() const { return std::clamp<std::int64_t>(sequence, -1, 1); }
  /// Sorts older work first. Work that is_ordered_with() each other stays together within a second.
  [[nodiscard]] auto rank() const { return std::tuple(second(), sequence, created); }
  [[nodiscard]] bool is_ordered_with(const WorkAge& other) const {
    return second() != other.second() || (scale() == other.scale() && scale() >= 0);
  }
  [[nodiscard]] bool is_newer_than(const WorkAge& other) const {
    return is_ordered_with(other) && rank() > other.rank();
  }
};

}  // namespace konductor::semaphore
