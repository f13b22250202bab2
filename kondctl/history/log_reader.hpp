#pragma once

#include "kondctl/history/line_scanner.hpp"
#include "kube/values/error.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Returns one command line for each common log store. The command exports the log of an operator in namespace `ns`.
[[nodiscard]] std::string export_commands(const std::string& ns);

/// Reads the history lines of one log, which comes in pieces of any size. The log may be UTF-8 or UTF-16, and may be a
/// container runtime's file with lines in several parts.
class LogReader {
 public:
  explicit LogReader(LineScanner::Sink sink) : scanner_(std::move(sink)) {}

  /// Fails if the log is compressed. The caller puts the name of the file before the error's message.
  Result<void> feed(std::string_view bytes);
  /// Call this at the end of the log. Returns how many history lines were cut or malformed.
  std::uint64_t finish();
  /// Returns whether the text has core::history_marker in any form, also in one that this class cannot read.
  [[nodiscard]] bool has_marker() const { return has_marker_; }

 private:
  enum class Encoding { unknown, utf8, utf16_little, utf16_big };

  [[nodiscard]] std::string from_utf16();
  void read_text(std::string_view text);
  void read_prefix(char next);

  LineScanner scanner_;
  Encoding encoding_ = Encoding::unknown;
  std::string undecoded_;  // the first bytes of the log, or a part of a character of UTF-16
  std::string prefix_;     // the start of the line, while it may be a container runtime's prefix
  std::string tail_;       // the last bytes, in case the marker spans two pieces
  bool has_marker_ = false;
  bool is_in_prefix_ = true;
  bool is_partial_ = false;  // the next line continues this one
};

}  // namespace konductor::kondctl
