#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

namespace konductor::core {

/// Writes lines to a file on a thread of its own, so that a reader that does not read blocks nobody else. If too many
/// bytes wait, it drops lines, and says so in their place. Any thread may use it.
class LogWriter {
 public:
  /// `file` must stay open. At most `capacity` bytes wait, and as many are being written.
  LogWriter(int file, std::size_t capacity);
  /// Does not wait: the thread ends when it has written all lines, or with the process.
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  /// Takes whole lines. Returns false if it has dropped some of them.
  bool add(std::string_view lines);
  /// Waits until all lines are written. Returns false if that takes longer than `longest`.
  bool flush(std::chrono::milliseconds longest);
  /// Returns how many lines found no room, or could not be written.
  [[nodiscard]] std::uint64_t dropped() const;

 private:
  struct Queue;
  std::shared_ptr<Queue> queue_;  // shared with the thread
};

}  // namespace konductor::core
