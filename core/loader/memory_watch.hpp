#pragma once

#include <cstddef>
#include <sys/types.h>

/// Measures and limits the memory that a plugin really uses. No rlimit can do that: they count address space, and a
/// language's runtime reserves much of it, such as a stack of 8 MiB for a thread on each core.
namespace konductor::core {

inline constexpr int child_out_of_memory = 212;  // an exit code
inline constexpr pid_t own_process = 0;

/// Returns the bytes of a process that are resident and belong to no file. Returns 0 without /proc, and under a
/// sanitizer, which delays the reuse of freed memory. It allocates nothing.
std::size_t used_memory(pid_t process);

/// Makes this process exit with child_out_of_memory as soon as its used_memory() exceeds `bytes`. The first call starts
/// a thread, and returns false if it cannot. That thread wakes only while the process computes. Only for a child.
[[nodiscard]] bool limit_own_memory(std::size_t bytes);

}  // namespace konductor::core
