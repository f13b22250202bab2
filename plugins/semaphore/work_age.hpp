#pragma once

#include <algorithm>
#include <cstdint>
#include <tuple>

namespace konductor::semaphore {

/// When the work behind a claim was created. With whenBusy, newer work displaces older work of the same key.
/// A kondctl command has an exact time. A workload, such as a Job, has a whole second and a sequence number within it.
/// So within one second, some pairs have no known order.
struct WorkAge {
  std::int64_t created = 0;   // microseconds since the Unix epoch
  std::int64_t sequence = 0;  // 0: a command; above 0: a workload, higher is newer; -1: a workload of unknown order

  [[nodiscard]] std::int64_t second() const { return created / 1'000'000; }
  [[nodiscard]] bool is_workload() const { return sequence != 0; }
  /// 0: exact time; 1: sequence number; -1: neither. Within one second, only equal scales of 0 or 1 are comparable.
  [[nodiscard]] std::int64_t scale() const { return std::clamp<std::int64_t>(sequence, -1, 1); }
  /// Sort key, oldest first. Within one second, work of the same scale stays together.
  [[nodiscard]] auto rank() const { return std::tuple(second(), sequence, created); }
  [[nodiscard]] bool is_ordered_with(const WorkAge& other) const {
    return second() != other.second() || (scale() == other.scale() && scale() >= 0);
  }
  [[nodiscard]] bool is_newer_than(const WorkAge& other) const {
    return is_ordered_with(other) && rank() > other.rank();
  }
};

}  // namespace konductor::semaphore
