#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>

namespace konductor::core {

inline constexpr std::size_t mebibyte = std::size_t{1} << 20U;

/// The memory limit of a plugin's child process. Sizes are bytes, as used_memory() counts them. The limit grows with
/// the largest input so far, because a correct plugin needs memory in proportion.
class MemoryBudget {
 public:
  /// `at_start` is the child's size with its plugin loaded. Returns nothing if that is 0, which means unknown.
  static std::optional<MemoryBudget> for_child(std::size_t at_start) {
    if (at_start == 0) return std::nullopt;
    return MemoryBudget(at_start);
  }

  /// Records the size of a call's input. Returns whether limit() has changed.
  bool note_input(std::size_t bytes) {
    const bool is_larger = bytes > largest_input_;
    largest_input_ = std::max(largest_input_, bytes);
    return is_larger;
  }

  [[nodiscard]] std::size_t limit() const { return base() + during_call; }  // beyond it the child ends itself
  /// Returns whether a child that has this size between two calls must be replaced.
  [[nodiscard]] bool is_outgrown_by(std::size_t size) const { return size > base() + between_calls; }

 private:
  // Only one child is in a call at a time. So eight leaking plugins take 7 * 32 + 128 MiB of the Pod's 512 MiB.
  static constexpr std::size_t during_call = 128 * mebibyte;
  static constexpr std::size_t between_calls = 32 * mebibyte;
  static constexpr std::size_t per_input_byte = 12;  // the largest output (64 blockers a claim) takes 11

  explicit MemoryBudget(std::size_t at_start) : at_start_(at_start) {}
  [[nodiscard]] std::size_t base() const { return at_start_ + per_input_byte * largest_input_; }

  std::size_t at_start_;
  std::size_t largest_input_ = 0;
};

}  // namespace konductor::core
