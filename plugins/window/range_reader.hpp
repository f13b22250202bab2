#pragma once

#include "window/calendar.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::window {

/// Reads the words, times and dates of a range from left to right, in any letter case, and skips the blanks between
/// them. The first error is kept. After it each function returns some valid value, so callers check error() only once,
/// at the end. Days and months count from 0, as in Date.
class RangeReader {
 public:
  explicit RangeReader(std::string_view text);
  RangeReader(const RangeReader&) = delete;
  RangeReader& operator=(const RangeReader&) = delete;
  ~RangeReader() = default;

  [[nodiscard]] const std::optional<std::string>& error() const { return error_; }
  void fail(std::string why);
  /// If the rest is a known mistake, such as a time zone, the error names that mistake instead.
  void fail_expecting(const std::string& what);
  void expect_end();

  /// Says what a valid range means, if its author may expect something else.
  std::optional<std::string> remark;

  [[nodiscard]] bool at_end() const { return rest_.empty(); }
  [[nodiscard]] bool at_time() const { return digits() > 0 && rest_.substr(digits(), 1) == ":"; }
  [[nodiscard]] bool at_date() const { return digits() == 4 && rest_.substr(4, 1) == "-"; }
  [[nodiscard]] bool at_number() const { return digits() > 0 && !at_time(); }
  [[nodiscard]] bool at_weekday() const { return find_weekday().has_value(); }
  [[nodiscard]] bool at_month() const { return find_month().has_value(); }

  bool take(char mark);
  bool take_word(std::string_view word);
  /// Takes a comma, and returns whether a list continues after it. A comma may also stand before the times.
  bool continues_list() { return take(',') && !at_time(); }

  std::size_t weekday();
  std::size_t month();
  /// Reads a number from 1 to 31.
  std::size_t day_of_month();
  /// Returns the minutes since midnight, up to those of 24:00.
  Minute time();
  /// Returns the first minute of the date. The T of RFC 3339 may follow the date.
  Minute date();

 private:
  [[nodiscard]] std::string_view word() const;
  [[nodiscard]] std::size_t digits(std::size_t from = 0) const;
  [[nodiscard]] std::optional<std::size_t> find_weekday() const;
  [[nodiscard]] std::optional<std::size_t> find_month() const;
  [[nodiscard]] std::optional<std::string> find_known_mistake() const;
  /// Removes `count` characters, and the blanks that follow them.
  void skip(std::size_t count);

  std::string text_;
  std::string_view rest_;  // of `text_`
  std::optional<std::string> error_;
};

/// Returns the minute at which something ends if its end is written as `time`. People write 23:59 for the end of a day.
[[nodiscard]] constexpr Minute as_end(Minute time) {
  return time == minutes_per_day - 1 ? minutes_per_day : time;
}

}  // namespace konductor::window
