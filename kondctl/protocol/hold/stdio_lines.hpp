#pragma once

#include "kondctl/protocol/hold/stop_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

/// The JSON lines between `hold --stdio` and its parent process. docs/stdio.md specifies them.
namespace konductor::kondctl {

/// How a command has ended: the content of the last line, "ended".
struct CallOutcome {
  ExitCode code = ExitCode::done;
  std::string how_interrupted = {};  // the message if `code` is `interrupted`
  std::string errors = {};           // one on each line
  std::string warning = {};
  std::int64_t retry_after_s = 0;  // 0: unknown

  /// The parent's request to end a wait arrives as an interrupt. It is no Ctrl-C, so it is reported as `terminated`.
  [[nodiscard]] ExitCode exit_code() const { return code == ExitCode::interrupted ? ExitCode::terminated : code; }
};

/// Each returns the JSON object of one output line.
[[nodiscard]] nlohmann::json line_fields(const HoldNotice& notice);
[[nodiscard]] nlohmann::json line_fields(const Note& note);
[[nodiscard]] nlohmann::json line_fields(const CallOutcome& outcome);

/// Parses the input "release", "succeeded" or "failed", ignoring case and surrounding blanks. Returns nothing for other
/// input.
[[nodiscard]] std::optional<WorkEnded> parse_stdio_line(std::string_view line);

/// Output lines that the parent has not read yet. The backlog stays small: a new line replaces the last line if both
/// have the same event. Notes are replaced only when the backlog has several lines.
class StdioBacklog {
 public:
  void add(nlohmann::json fields, MonoTime now);  // `fields` must contain "event"
  /// Removes the first line, and returns it with its line break. Empty if there is none.
  [[nodiscard]] std::string take();
  [[nodiscard]] bool is_empty() const { return lines_.empty(); }

 private:
  struct Line {
    std::string event;
    std::string text;
  };
  std::deque<Line> lines_;
};

}  // namespace konductor::kondctl
