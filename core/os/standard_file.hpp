#pragma once

#include <chrono>

namespace konductor::io {

/// The files that each process has from its start.
enum class StandardFile { input = 0, output = 1, error = 2 };

[[nodiscard]] bool is_terminal(StandardFile file) noexcept;

/// Returns whether a write to this file does not block. Waits up to `longest` for its reader. Returns true if the file
/// has a fault, because the write then reports it.
[[nodiscard]] bool has_room(StandardFile file, std::chrono::milliseconds longest) noexcept;

}  // namespace konductor::io
