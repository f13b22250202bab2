#pragma once

#include "core/history/history_line.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// Finds the operator's history lines in any UTF-8 text: behind a prefix, as objects in a JSON document, and quoted in
/// a string of JSON or CSV. It keeps only the objects that are open and one string, so a line can have any length.
class LineScanner {
 public:
  using Sink = std::function<void(core::HistoryLine&&)>;

  /// `nesting` is the number of strings around the text.
  explicit LineScanner(Sink sink, int nesting = 0) : sink_(std::move(sink)), nesting_(nesting) {}

  void feed(std::string_view text);
  /// Call this at the end of the text.
  void finish();
  /// Returns how many history lines were cut or malformed.
  [[nodiscard]] std::uint64_t unreadable() const { return unreadable_; }

 private:
  enum class Expects { element, name, colon, value, comma };  // `element`: it is an array, where anything may come
  struct Open {
    Expects expects = Expects::element;
    std::string name = {};  // of the member that is being read
    bool is_marked = false;
    bool is_malformed = false;
    core::HistoryLine line = {};
  };
  enum class Within { nothing, word, string, escape, quote };  // `quote`: after one that may end the string

  const char* read_string(const char* at, const char* end);
  void read_sign(char sign);
  void end_word();
  void end_string();
  void search_string(std::string_view text);
  bool take_value(std::string_view value);
  void open(Expects first);
  void close(char sign);
  void abandon();
  [[nodiscard]] bool expects(Expects what) const;

  Sink sink_;
  int nesting_;
  std::vector<Open> open_;  // the innermost is last
  Within within_ = Within::nothing;
  std::string token_;  // the word or string so far
  bool has_escapes_ = false;
  bool is_csv_ = false;  // the string doubles its quotes, so a backslash means nothing
  std::uint64_t unreadable_ = 0;
};

}  // namespace konductor::kondctl
