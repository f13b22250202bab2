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

/// The JSON lines between `kondctl serve` and its parent process, usually an SDK. docs/stdio.md specifies them.
namespace konductor::kondctl {

/// The parent's number for a call, which is one kondctl command. 0 means no call.
using CallId = std::uint64_t;

struct BeginCall {
  CallId id = 0;
  std::vector<std::string> args;                    // a command line without the program's name
  std::vector<std::vector<std::string>> with = {};  // the command lines of further claims
  std::vector<std::string> callers = {};            // names of the claims that the calling code holds
  std::vector<std::string> inside = {};             // UIDs of the claims that stay held while this call waits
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

/// Splits standard input into lines, and parses them. An invalid line does not affect the other lines.
class ServeReader {
 public:
  static constexpr std::size_t max_line_bytes = std::size_t{64} << 10U;
  /// Returns the lines that `bytes` completes. Empty `bytes` means end of input, which completes the last line.
  [[nodiscard]] std::vector<ServeLine> feed(std::string_view bytes);

 private:
  std::string partial_line_;
  bool is_skipping_ = false;  // the present line is too long, and was rejected
};

/// The unwritten output lines, in a StdioBacklog for each call. take() visits the calls round-robin.
class ServeBacklog {
 public:
  void add(CallId id, nlohmann::json fields, MonoTime now);
  [[nodiscard]] std::string take();

 private:
  std::map<CallId, StdioBacklog> lines_;  // none is empty
  std::deque<CallId> order_;              // the keys of lines_
};

}  // namespace konductor::kondctl
