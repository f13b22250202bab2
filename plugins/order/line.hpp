#pragma once

#include "order/types.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <vector>

namespace konductor::order {

/// Returns the claim's priority, capped at maxPriority and without aging.
std::int64_t requested_priority(const Rules& rules, const Claim& claim);

/// The queue of a Semaphore or Lease. The highest effective priority comes first, then the oldest claim, then the order
/// of the input. The effective priority is min(priority, maxPriority) + floor(waited / priorityAging). Among claims of
/// equal effective priority, namespaces or keys may take turns: the one that holds the fewest units is next. If the
/// spec has none of these fields, the order is that of the input, and nothing is copied or sorted.
class Line {
 public:
  /// A claim for more than `max_units` cannot be granted, so it uses no turn.
  Line(const Rules& rules, std::span<const Claim> claims, std::int64_t now,
       std::int64_t max_units = std::numeric_limits<std::int64_t>::max());

  [[nodiscard]] bool is_input_order() const noexcept { return is_input_order_; }
  /// If is_input_order(), the line includes the holders, and the caller must skip them.
  [[nodiscard]] std::size_t size() const noexcept { return is_input_order_ ? count_ : order_.size(); }
  /// Returns the input index of the claim at this position.
  [[nodiscard]] std::size_t operator[](std::size_t position) const noexcept {
    return is_input_order_ ? position : order_[position];
  }

 private:
  bool is_input_order_;
  std::size_t count_;
  std::vector<std::size_t> order_;
};

/// Returns the next time after `now` at which aging alone brings a claim for at most `free` units to the head of the
/// line, or nothing if that never happens. `in_line` has the indices of the claims that must not be overtaken. The
/// current head requests more than `free`.
std::optional<std::int64_t> next_to_fit(const Rules& rules, std::span<const Claim> claims,
                                        std::span<const std::size_t> in_line, std::int64_t free, std::int64_t now);

}  // namespace konductor::order
