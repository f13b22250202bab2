#pragma once

#include "order/types.hpp"

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <vector>

namespace konductor::order {

/// Returns the priority that a claim asks for, but at most maxPriority. Waiting does not change it.
std::int64_t asked_priority(const Rules& rules, const Claim& claim);

/// The claims in the order in which they are served. The highest effective priority comes first, then the oldest claim,
/// then the host's order. The effective priority is min(priority, maxPriority) + floor(waited / priorityAging). Where
/// namespaces or keys take turns, they do so among the claims of one effective priority. If the spec has none of these
/// fields, the order is that of the input. Then nothing is copied or sorted.
class Line {
 public:
  /// A claim that asks for more than `max_units` cannot be granted, so it does not count as a turn of its namespace.
  Line(const Rules& rules, std::span<const Claim> claims, std::int64_t now,
       std::int64_t max_units = std::numeric_limits<std::int64_t>::max());

  /// Returns whether the order is that of the input. Then no claim is served before an earlier one of the input.
  [[nodiscard]] bool is_as_given() const noexcept { return as_given_; }
  /// Returns the number of places. If the order is that of the input, holders have places too, and the caller must skip
  /// them.
  [[nodiscard]] std::size_t size() const noexcept { return as_given_ ? count_ : order_.size(); }
  /// Returns the index of the claim at this place.
  [[nodiscard]] std::size_t operator[](std::size_t place) const noexcept { return as_given_ ? place : order_[place]; }

 private:
  bool as_given_;
  std::size_t count_;
  std::vector<std::size_t> order_;
};

/// Returns the next time after `now` at which a claim that asks for at most `free` comes to the head of the line, by
/// waiting alone. Returns nothing if that never happens. `in_line` has the indices of the claims that nobody may pass.
/// The one at the head now asks for more than `free`.
std::optional<std::int64_t> next_to_fit(const Rules& rules, std::span<const Claim> claims,
                                        std::span<const std::size_t> in_line, std::int64_t free, std::int64_t now);

}  // namespace konductor::order
