#pragma once

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <sys/types.h>
#include <unistd.h>
#include <utility>

namespace konductor::kube {

/// Both ends of a pipe. exec() closes them.
class Pipe {
 public:
  Pipe() {
    if (pipe2(ends_.data(), O_CLOEXEC) != 0) ends_ = {-1, -1};
  }
  ~Pipe() {
    for (const int end : ends_)
      if (end >= 0) close(end);
  }
  Pipe(const Pipe&) = delete;
  Pipe& operator=(const Pipe&) = delete;

  [[nodiscard]] bool good() const { return ends_[0] >= 0; }
  [[nodiscard]] int write_end() const { return ends_[1]; }
  [[nodiscard]] int read_end() const { return ends_[0]; }
  int take_read_end() { return std::exchange(ends_[0], -1); }
  void close_write_end() { close(std::exchange(ends_[1], -1)); }

  /// Returns the errno that a forked child wrote after a failed exec(), or 0 if exec() succeeded and closed the pipe.
  [[nodiscard]] int read_failure() const {
    int code = 0;
    ssize_t bytes = 0;
    do {
      bytes = ::read(read_end(), &code, sizeof code);
    } while (bytes < 0 && errno == EINTR);
    return bytes == static_cast<ssize_t>(sizeof code) ? code : 0;
  }

 private:
  std::array<int, 2> ends_{-1, -1};
};

}  // namespace konductor::kube
