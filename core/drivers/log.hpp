#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace konductor::core {

/// Starts the operator's log on stderr. `level` is debug, info, warning or error. `format` is text, or json with one
/// object a line. In both formats a message is one line, whatever it contains.
void start_log(const std::string& level, const std::string& format);

/// While this object lives, a thread writes the log, so that a slow reader of stderr blocks nobody. Create it after
/// start_log(), and after the last fork() without exec(), because it starts threads.
class BackgroundLog {
 public:
  BackgroundLog();
  /// Waits up to a second until the last lines are written.
  ~BackgroundLog();
  BackgroundLog(const BackgroundLog&) = delete;
  BackgroundLog& operator=(const BackgroundLog&) = delete;

  /// Returns a descriptor for the output of plugins. Each line that is written to it becomes a message of the log.
  [[nodiscard]] int plugin_output() const { return plugin_output_; }

 private:
  int plugin_output_;  // stays open, because a plugin's process can start at any time
};

/// Writes complete lines to the log without formatting them. Returns false if some were dropped.
bool log_verbatim(std::string_view lines);
[[nodiscard]] std::uint64_t dropped_log_lines();

}  // namespace konductor::core
