#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

namespace konductor::core {

/// Writes lines to a file descriptor on its own thread, so that a stalled reader blocks no caller. If the buffer is
/// full, it drops lines, and later writes a notice with their number. Thread-safe.
class LogWriter {
 public:
  /// `file` must stay open. Up to `capacity` bytes are buffered, in addition to the batch that is being written.
  LogWriter(int file, std::size_t capacity);
  /// Does not wait: the thread ends when it has written all lines, or with the process.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  /// Queues complete lines. Returns false if some of them were dropped.
  bool add(std::string_view lines);
  /// Waits until all lines are written. Returns false after `timeout`.
  bool flush(std::chrono::milliseconds timeout);
  /// Returns how many lines were dropped, because the buffer was full or a write failed.
  [[nodiscard]] std::uint64_t dropped() const;

 private:
  struct Queue;
  std::shared_ptr<Queue> queue_;  // shared with the thread
};

}  // namespace konductor::core
