#pragma once

#include <cstddef>

namespace konductor {

/// A loop over thousands of claims mostly waits for memory, because they lie all over the heap. So it asks for the
/// memory of the element that is this far ahead.
inline constexpr std::size_t prefetch_distance = 8;

/// Asks the processor to load these bytes into its cache. It reads nothing.
inline void prefetch(const void* bytes, std::size_t size) noexcept {
  constexpr std::size_t cache_line = 64;
  if (bytes == nullptr) return;
  for (std::size_t at = 0; at < size; at += cache_line) __builtin_prefetch(static_cast<const char*>(bytes) + at);
}

}  // namespace konductor
