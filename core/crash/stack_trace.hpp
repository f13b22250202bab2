#pragma once

#include <array>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <span>
#include <ucontext.h>

namespace konductor::core {

/// The stack of the thread that a signal has interrupted. It allocates nothing.
class StackTrace {
 public:
  static constexpr std::size_t max_frames = 48;

  /// Walks the stack, which can fault if the stack is damaged. The caller may then jump out of this function, and
  /// finish() still returns the frames that were found. The arguments are those of the signal handler.
  void collect(const siginfo_t& signal, ucontext_t& context);

  /// Returns an address for each frame, beginning with the interrupted instruction. Each later address lies within the
  /// instruction that has called the frame before it. Call this once, after collect() has returned or faulted.
  std::span<const std::uintptr_t> finish(ucontext_t& context);

 private:
  static constexpr std::size_t max_handler_frames = 16;

  mcontext_t registers_{};  // as the signal has found them
  std::uintptr_t interrupted_ = 0;
  std::uintptr_t walk_start_ = 0;  // the first address in `walked_` that does not belong to the signal handler
  std::array<const void*, max_handler_frames + max_frames> walked_{};
  std::array<std::uintptr_t, max_frames> addresses_{};
};

}  // namespace konductor::core
