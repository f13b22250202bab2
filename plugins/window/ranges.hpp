#pragma once

#include "window/calendar.hpp"
#include "window/days.hpp"

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::window {

/// The minutes of a local clock from `first` up to, but not including, `end`.
struct Span {
  Minute first = 0;
  Minute end = 0;
};

/// A span that recurs on each of `days`. Its minutes count from the start of that day. It begins at 24:00 at the
/// latest, and lasts at most a week.
struct Recurring {
  Days days;
  Span span;
};

/// One entry of `open` or `closed`.
struct Range {
  std::vector<Recurring> recurring;
  std::optional<Span> dated;
  std::string note;
  std::optional<std::string> remark;  // a sentence without its subject, as in RangeReader
};

/// Parses one of the forms that the manual shows, or says why the text is none.
/// The API server must accept all that this function accepts: see spec_schema.hpp.
[[nodiscard]] std::expected<Range, std::string> parse_range(std::string_view text);

}  // namespace konductor::window
