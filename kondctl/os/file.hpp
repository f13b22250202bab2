#pragma once

#include "kube/values/error.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace konductor::kondctl {

/// A file that tells other processes something for as long as it is true. This process keeps it locked (flock(2))
/// meanwhile. So another process, perhaps in another container with the same volume, can tell it from a file that was
/// left behind. If this process dies, the file stays, but the lock goes.
class MarkerFile {
 public:
  /// The directory must exist. The constructor does not touch the file.
  explicit MarkerFile(std::string path) : path_(std::move(path)) {}
  ~MarkerFile();
  MarkerFile(const MarkerFile&) = delete;
  MarkerFile& operator=(const MarkerFile&) = delete;

  /// Removes a file that was left behind. The error is Errc::bad_config if another process still uses it.
  [[nodiscard]] Result<void> clear() const;
  /// Replaces the file at once, so that readers never see half of it.
  [[nodiscard]] Result<void> write(std::string_view text);
  /// Removes the file if this process wrote it.
  void remove();

 private:
  std::string path_;
  int file_ = -1;
};

/// Writes a file, in place of an earlier one. Returns the reason if that failed: half of the text may be written then.
[[nodiscard]] std::error_code write_file(const std::string& path, std::string_view text);

/// The files that each process has from its start.
enum class StandardFile { input = 0, output = 1, error = 2 };

[[nodiscard]] bool is_terminal(StandardFile file) noexcept;

/// Returns whether a write to this file does not block. Waits up to `longest` for its reader. Returns true if the file
/// has a fault, because the write then reports it.
[[nodiscard]] bool is_writable(StandardFile file, std::chrono::milliseconds longest) noexcept;

}  // namespace konductor::kondctl
