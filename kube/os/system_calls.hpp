#pragma once

#include <algorithm>
#include <fcntl.h>
#include <limits>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

// The headers of kernels before 5.9 lack these numbers, which are the same on amd64 and arm64.
// NOLINTBEGIN(readability-identifier-naming,cppcoreguidelines-macro-usage)
#ifndef SYS_pidfd_send_signal
#define SYS_pidfd_send_signal 424
#endif
#ifndef SYS_pidfd_open
#define SYS_pidfd_open 434
#endif
#ifndef SYS_close_range
#define SYS_close_range 436
#endif
// NOLINTEND(readability-identifier-naming,cppcoreguidelines-macro-usage)

namespace konductor::kube {

/// The values are the flags of close_range(). `now` needs Linux 5.9, and `on_exec` needs Linux 5.11.
enum class Close : unsigned { now = 0, on_exec = 4 };

/// Closes the descriptors from `first` to `last`. An older kernel gets one call for each of the first 65536. This makes
/// only system calls, so a child may call it after fork().
inline void close_files(Close when, int first, int last = std::numeric_limits<int>::max()) {
  if (first > last || syscall(SYS_close_range, first, last, std::to_underlying(when)) == 0) return;
  rlim_t end = 65536;
  if (rlimit limit{}; getrlimit(RLIMIT_NOFILE, &limit) == 0) end = std::min(end, limit.rlim_cur);
  for (int file = first; file <= last && file < static_cast<int>(end); ++file) {
    if (when == Close::now) {
      close(file);
    } else {
      fcntl(file, F_SETFD, FD_CLOEXEC);
    }
  }
}

}  // namespace konductor::kube
