#pragma once

#include "kondctl/protocol/hold/stdio_lines.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

/// The format of `kondctl serve`, which docs/stdio.md promises to other programs.
namespace konductor::kondctl {

/// The parent numbers its calls. 0 stands for none.
using CallId = std::uint64_t;

struct BeginCall {
  CallId id = 0;
  std::vector<std::string> args;                    // a command line without the program's name
  std::vector<std::vector<std::string>> with = {};  // those of more claims
  std::vector<std::string> callers = {};            // as in the callers_variable
  std::vector<std::string> inside = {};             // as in the enclosing_variable
};
struct EndCall {
  CallId id = 0;
  WorkEnded end;
};
struct RejectedLine {
  CallId id = 0;
  std::string why;
};
using ServeLine = std::variant<BeginCall, EndCall, RejectedLine>;

/// Reads standard input. A wrong line has no effect on the others.
class ServeReader {
 public:
  static constexpr std::size_t max_line_bytes = std::size_t{64} << 10U;
  /// Returns the lines that `bytes` completes. No bytes mean the end of the input, which may lack its line break.
  [[nodiscard]] std::vector<ServeLine> feed(std::string_view bytes);

 private:
  std::string rest_;
  bool skips_ = false;  // the present line is too long, and was rejected
};

/// A StdioBacklog for each call. The calls take turns.
class ServeBacklog {
 public:
  void add(CallId id, nlohmann::json members, MonoTime now);
  [[nodiscard]] std::string take();

 private:
  std::map<CallId, StdioBacklog> lines_;  // none is empty
  std::deque<CallId> turns_;              // the keys of lines_
};

}  // namespace konductor::kondctl
