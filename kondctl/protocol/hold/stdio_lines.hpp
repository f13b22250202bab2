#pragma once

#include "kondctl/protocol/hold/stop_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>

/// The format of `hold --stdio`, which docs/stdio.md promises to other programs.
namespace konductor::kondctl {

/// How a call has ended.
struct CallOutcome {
  ExitCode code = ExitCode::done;
  std::string how_interrupted = {};
  std::string errors = {};  // one on each line
  std::string warning = {};
  std::int64_t retry_after_s = 0;  // 0: unknown

  /// A wait that the parent ends is no Ctrl-C.
  [[nodiscard]] ExitCode exit_code() const { return code == ExitCode::interrupted ? ExitCode::terminated : code; }
};

/// Each returns the fields of a line.
[[nodiscard]] nlohmann::json line_fields(const HoldNotice& notice);
[[nodiscard]] nlohmann::json line_fields(const Note& note);
[[nodiscard]] nlohmann::json line_fields(const CallOutcome& ending);

/// Returns what a line of standard input says. Letter case, and blanks around the word, do not count. Returns nothing
/// for an unknown word.
[[nodiscard]] std::optional<WorkEnded> parse_stdio_line(std::string_view line);

/// The lines that the reader has no room for yet. They stay few, however long it does not read: a line replaces the one
/// before it, if that is of the same event. Only the first few notes are spared.
class StdioBacklog {
 public:
  /// `members` has the member `event`.
  void add(nlohmann::json members, MonoTime now);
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
