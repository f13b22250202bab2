#pragma once

#include "core/history/history_line.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// A streaming JSON scanner that finds the operator's history lines: objects with the field core::history_marker. They
/// may follow a prefix, be nested in a JSON document, or be quoted in a string of JSON or CSV. The scanner keeps only
/// the open objects and one token in memory, so a line of the UTF-8 input can have any length.
class LineScanner {
 public:
  using Sink = std::function<void(core::HistoryLine&&)>;

  /// `nesting` is the number of quoted strings that enclose the text.
  explicit LineScanner(Sink sink, int nesting = 0) : sink_(std::move(sink)), nesting_(nesting) {}

  void feed(std::string_view text);
  void finish();
  /// Returns how many history lines were cut or malformed.
  [[nodiscard]] std::uint64_t unreadable() const { return unreadable_; }
  /// Returns how many fields were read in place, which is several times as fast as reading them token by token.
  [[nodiscard]] std::uint64_t plain_fields() const { return plain_fields_; }

 private:
  enum class Expects { element, name, colon, value, comma };  // `element`: any token, inside an array
  struct Container {
    Expects expects = Expects::element;
    std::string name = {};  // of the field that is being read
    bool has_marker = false;
    bool is_malformed = false;
    core::HistoryLine line = {};
  };
  enum class State { between_tokens, literal, string, escape, quote };  // `quote`: after a `"`, which may be doubled

  const char* read_plain_fields(const char* at, const char* end);
  const char* read_string(const char* at, const char* end);
  void read_delimiter(char delimiter);
  void end_literal();
  void end_string();
  void search_string(std::string_view text);
  bool take_value(std::string_view value);
  static bool store_field(Container& object, std::string_view name, std::string_view value);
  void open(Expects first);
  void close(char delimiter);
  void abandon();
  [[nodiscard]] bool expects(Expects what) const { return depth_ > 0 && containers_[depth_ - 1].expects == what; }
  [[nodiscard]] Container& innermost() { return containers_[depth_ - 1]; }

  Sink sink_;
  int nesting_;
  /// The first `depth_` containers are open. The others stay, so that the next line reuses the memory of their strings.
  std::vector<Container> containers_;
  std::size_t depth_ = 0;
  State state_ = State::between_tokens;
  std::string token_;  // the current literal or string
  bool has_escapes_ = false;
  bool is_csv_ = false;  // the string escapes quotes by doubling them, so a backslash is plain text
  std::uint64_t unreadable_ = 0;
  std::uint64_t plain_fields_ = 0;
};

}  // namespace konductor::kondctl
