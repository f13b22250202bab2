#include "window/ranges.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace konductor::window {
namespace {

using Days = std::bitset<7>;  // from Monday

constexpr const char* weekly_example = "Write it like Mon-Fri 22:00-06:00, or like 2027-12-20/2028-01-03";
constexpr const char* dated_example = "Write it like 2027-12-20/2028-01-03, or like 2027-12-24 12:00-18:00";

/// Returns the text in lower case, with the dashes and blanks of word processors replaced by plain ones.
std::string normalized(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, char>, 5> lookalikes{
      {{"\u2013", '-'}, {"\u2014", '-'}, {"\u2212", '-'}, {"\u00a0", ' '}, {"\u202f", ' '}}};
  std::string plain;
  while (!text.empty()) {
    const auto* const found =
        std::ranges::find_if(lookalikes, [text](const auto& lookalike) { return text.starts_with(lookalike.first); });
    const bool is_lookalike = found != lookalikes.end();
    const auto byte = static_cast<unsigned char>(is_lookalike ? found->second : text.front());
    plain += std::isspace(byte) != 0 ? ' ' : static_cast<char>(std::tolower(byte));
    text.remove_prefix(is_lookalike ? found->first.size() : 1);
  }
  return plain;
}

/// Reads the parts of a normalized range from left to right, and skips the blanks between them. The first error is
/// kept. After it each function returns some valid value, so callers check error() only once, at the end.
class Reader {
 public:
  explicit Reader(std::string_view text) : rest_(text) { skip(0); }

  [[nodiscard]] const std::optional<std::string>& error() const { return error_; }
  void fail(std::string why) {
    if (!error_) error_ = std::move(why);
    rest_ = {};
  }
  void fail_expecting(const std::string& what) {
    fail(what + (rest_.empty() ? " is missing at its end" : " must stand at \"" + std::string(rest_) + "\""));
  }

  void expect_end() {
    if (!at_end()) fail("\"" + std::string(rest_) + "\" follows a complete range; give each range an entry of its own");
  }

  [[nodiscard]] bool at_end() const { return rest_.empty(); }
  [[nodiscard]] bool at_letter() const { return !rest_.empty() && rest_.front() >= 'a' && rest_.front() <= 'z'; }
  [[nodiscard]] bool at_digit() const { return digits() > 0; }
  [[nodiscard]] bool at_date() const { return digits() == 4 && rest_.substr(4, 1) == "-"; }

  bool take(char mark) {
    if (rest_.empty() || rest_.front() != mark) return false;
    skip(1);
    return true;
  }

  /// Returns the day of the week, from 0 for Monday. Three or more letters of its name are enough.
  std::size_t day() {
    constexpr std::array<std::string_view, 7> names{"monday", "tuesday",  "wednesday", "thursday",
                                                    "friday", "saturday", "sunday"};
    const std::string_view word = rest_.substr(0, rest_.find_first_not_of("abcdefghijklmnopqrstuvwxyz"));
    for (std::size_t i = 0; i < names.size() && word.size() >= 3; ++i) {
      if (!names.at(i).starts_with(word)) continue;
      skip(word.size());
      return i;
    }
    fail_expecting("a day of the week");
    return 0;
  }

  /// Returns the minutes since midnight, up to those of 24:00.
  Minute time() {
    const std::size_t hour_digits = digits();
    const bool has_hour = (hour_digits == 1 || hour_digits == 2) && rest_.substr(hour_digits, 1) == ":";
    if (!has_hour || digits(hour_digits + 1) != 2) {
      fail_expecting("a time such as 9:00 or 17:30");
      return 0;
    }
    const std::string text(rest_.substr(0, hour_digits + 3));
    const Minute minute = std::stoi(text.substr(hour_digits + 1));
    const Minute minutes = (Minute{std::stoi(text)} * 60) + minute;
    skip(text.size());
    if (minute < 60 && minutes <= minutes_per_day) return minutes;
    fail(text + " is not a time from 00:00 to 24:00");
    return 0;
  }

  /// Returns the first minute of the date. The T of RFC 3339 may follow the date.
  Minute date() {
    constexpr std::size_t month_at = 5;  // after "2027-"
    const std::size_t month_digits = digits(month_at);
    const std::size_t day_at = month_at + month_digits + 1;
    const std::size_t day_digits = digits(day_at);
    const auto is_short = [](std::size_t count) { return count == 1 || count == 2; };
    if (!at_date() || !is_short(month_digits) || !is_short(day_digits) || rest_[day_at - 1] != '-') {
      fail_expecting("a date such as 2027-12-24");
      return 0;
    }
    const std::string text(rest_.substr(0, day_at + day_digits));
    const int year = std::stoi(text);
    const auto start = start_of_date(year, std::stoi(text.substr(month_at)), std::stoi(text.substr(day_at)));
    skip(text.size());
    if (digits(1) > 0) take('t');
    if (!start) fail("there is no date " + text + "; the order is year, month, day");
    if (year < first_year || year > last_year) fail(text + " is not in the years from 1970 to 2099");
    return start.value_or(0);
  }

 private:
  [[nodiscard]] std::size_t digits(std::size_t from = 0) const {
    if (from >= rest_.size()) return 0;
    return std::min(rest_.find_first_not_of("0123456789", from), rest_.size()) - from;
  }
  /// Removes `count` characters, and the blanks that follow them.
  void skip(std::size_t count) { rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(' ', count))); }

  std::string_view rest_;
  std::optional<std::string> error_;
};

/// Returns the minutes from the time `first` to the next time `last`, which may be on the next day.
Minute length_between(Minute first, Minute last, Reader& reader) {
  if (first == minutes_per_day) reader.fail("a range cannot begin at 24:00; write 00:00 of the next day");
  if (first == last) reader.fail("it begins and ends at the same time; write 00:00-24:00 for a whole day");
  return last > first ? last - first : last + minutes_per_day - first;
}

/// Reads "Mon", "Mon-Fri", "Fri-Mon", and lists of them with commas.
Days read_days(Reader& reader) {
  Days days;
  bool has_more = true;
  while (has_more) {
    std::size_t day = reader.day();
    const std::size_t last = reader.take('-') ? reader.day() : day;
    for (; day != last; day = (day + 1) % days.size()) days.set(day);
    days.set(last);
    has_more = reader.take(',') && !reader.at_digit();  // a comma may also stand before the times
  }
  return days;
}

/// Reads one weekly range, and sets the bits of its minutes in `week`. Bit 0 is Monday 00:00 on the local clock.
///
/// Invariant: for each of its days, a valid range is a start and a positive length of at most a week. An end that is
/// before the start lies in the next day, or in the next week if the end names a day. The bits are set modulo the week,
/// so neither midnight nor the end of Sunday is a special case. No bit is ever cleared, so ranges may overlap.
///
/// Example: "Sun 22:00-06:00" starts at minute 6 * 1440 + 1320 = 9960, and lasts 360 + 1440 - 1320 = 480 minutes. It
/// sets the bits 9960 to 10079 and 0 to 359. "Fri 12:00-Mon 06:00" starts at minute 6480 and ends at minute 360, so it
/// lasts 360 - 6480 + 10080 = 3960 minutes.
void add_weekly(Reader& reader, Week& week) {
  const bool names_days = !reader.at_digit();
  const Days days = names_days ? read_days(reader) : Days().set();
  Minute first = 0;
  Minute length = minutes_per_day;
  std::optional<Minute> end_in_week;  // set for "Fri 12:00-Mon 06:00"
  if (!reader.at_end()) {
    first = reader.time();
    if (!reader.take('-')) reader.fail_expecting("a dash and a second time");
    if (reader.at_letter()) {
      const auto last_day = static_cast<Minute>(reader.day());
      end_in_week = (last_day * minutes_per_day) + reader.time();
      if (days.count() != 1) reader.fail("if it ends on a named day, it must begin on exactly one day");
    } else {
      length = length_between(first, reader.time(), reader);
    }
  }
  for (std::size_t day = 0; day < days.size(); ++day) {
    if (!days[day]) continue;
    const Minute start = (static_cast<Minute>(day) * minutes_per_day) + first;
    if (end_in_week) length = *end_in_week - start;
    if (length < 0) length += minutes_per_week;
    if (length == 0) reader.fail("it begins and ends at the same time");
    for (Minute minute = start; minute < start + length; ++minute)
      week.set(static_cast<std::size_t>(minute % minutes_per_week));
  }
}

DatedRange read_dated(Reader& reader) {
  const Minute date = reader.date();
  const bool has_time = reader.at_digit();
  const Minute time = has_time ? reader.time() : 0;
  if (!reader.take('/') && !reader.take('-')) {
    if (has_time) reader.fail_expecting("a dash and a second time");
    return {date, date + minutes_per_day};
  }
  if (has_time && !reader.at_date()) {  // the end is only a time: "2027-12-24 12:00-18:00"
    const Minute length = length_between(time, reader.time(), reader);
    return {date + time, date + time + length};
  }
  const Minute last_date = reader.date();
  const Minute last_time = reader.at_digit() ? reader.time() : minutes_per_day;  // by default the whole last day
  const DatedRange range{date + time, last_date + last_time};
  if (last_date < date) reader.fail("its last date is before its first date");
  if (range.end <= range.first) reader.fail("its end is not after its beginning");
  return range;
}

}  // namespace

std::optional<std::string> add_range(std::string_view text, Ranges& ranges) {
  const std::string plain = normalized(text);
  Reader reader(plain);
  if (reader.at_end()) return std::string("it is empty. ") + weekly_example;
  const bool is_dated = reader.at_date();
  if (is_dated) {
    ranges.dated.push_back(read_dated(reader));
  } else {
    add_weekly(reader, ranges.weekly);
  }
  reader.expect_end();
  const auto& error = reader.error();
  if (!error) return std::nullopt;
  return *error + ". " + (is_dated ? dated_example : weekly_example);
}

}  // namespace konductor::window
