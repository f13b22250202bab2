#include "window/range_reader.hpp"

#include "window/zones.hpp"

#include <konductor/text.hpp>

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace konductor::window {
namespace {

/// Returns the text in lower case, with the dashes and blanks of word processors replaced by plain ones.
std::string normalized(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, char>, 6> lookalikes{
      {{"\u2011", '-'}, {"\u2013", '-'}, {"\u2014", '-'}, {"\u2212", '-'}, {"\u00a0", ' '}, {"\u202f", ' '}}};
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

constexpr std::size_t min_name_letters = 3;  // of a day or month

bool has_one_or_two(std::size_t digits) {
  return digits == 1 || digits == 2;
}

}  // namespace

RangeReader::RangeReader(std::string_view text) : text_(normalized(text)), rest_(text_) {
  skip(0);
}

void RangeReader::fail(std::string why) {
  if (!error_) error_ = std::move(why);
  rest_ = {};
}

void RangeReader::fail_expecting(const std::string& what) {
  if (at_end()) return fail(what + " is missing at its end");
  fail(find_known_mistake().value_or(what + " must stand at \"" + std::string(rest_) + "\""));
}

void RangeReader::expect_end() {
  if (at_end()) return;
  fail(find_known_mistake().value_or("\"" + std::string(rest_) +
                                     "\" follows a complete range; give each range an entry of its own"));
}

bool RangeReader::take(char mark) {
  if (!rest_.starts_with(mark)) return false;
  skip(1);
  return true;
}

bool RangeReader::take_word(std::string_view word) {
  if (this->word() != word) return false;
  skip(word.size());
  return true;
}

std::size_t RangeReader::weekday() {
  const auto found = find_weekday();
  if (!found) fail_expecting("a day of the week");
  skip(word().size());
  return found.value_or(0);
}

std::size_t RangeReader::month() {
  const auto found = find_month();
  if (!found) fail_expecting("the name of a month");
  skip(word().size());
  return found.value_or(0);
}

std::size_t RangeReader::day_of_month() {
  const bool is_short = at_number() && has_one_or_two(digits());
  const std::size_t number = is_short ? std::stoul(std::string(rest_.substr(0, digits()))) : 0;
  if (number < 1 || number > 31) fail_expecting("a number from 1 to 31");
  skip(digits());
  return error_ ? 0 : number - 1;
}

Minute RangeReader::time() {
  const std::size_t hour_digits = digits();
  if (!at_time() || !has_one_or_two(hour_digits) || digits(hour_digits + 1) != 2) {
    fail_expecting("a time such as 9:00 or 17:30");
    return 0;
  }
  const std::string text(rest_.substr(0, hour_digits + 3));
  const Minute minute = std::stoi(text.substr(hour_digits + 1));
  const Minute minutes = (Minute{std::stoi(text)} * 60) + minute;
  const std::string_view seconds = rest_.substr(text.size(), 3);
  const bool has_seconds = (seconds == ":00" || (seconds == ":59" && text == "23:59")) && digits(text.size() + 1) == 2;
  skip(text.size() + (has_seconds ? seconds.size() : 0));
  if (seconds.starts_with(':') && !has_seconds) fail("a range has whole minutes; leave out the seconds");
  if (minute >= 60 || minutes > minutes_per_day) fail(text + " is not a time from 00:00 to 24:00");
  return error_ ? 0 : minutes;
}

Minute RangeReader::date() {
  constexpr std::size_t month_at = 5;  // after "2027-"
  const std::size_t month_digits = digits(month_at);
  const std::size_t day_at = month_at + month_digits + 1;
  const std::size_t day_digits = digits(day_at);
  if (!at_date() || !has_one_or_two(month_digits) || !has_one_or_two(day_digits) || rest_[day_at - 1] != '-') {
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

/// A word may begin with a digit, as "1st" does.
std::string_view RangeReader::word() const {
  return rest_.substr(0, rest_.find_first_not_of("abcdefghijklmnopqrstuvwxyz", digits()));
}

std::size_t RangeReader::digits(std::size_t from) const {
  if (from >= rest_.size()) return 0;
  return std::min(rest_.find_first_not_of("0123456789", from), rest_.size()) - from;
}

std::optional<std::size_t> RangeReader::find_weekday() const {
  constexpr std::array<std::string_view, 7> names{"mondays", "tuesdays",  "wednesdays", "thursdays",
                                                  "fridays", "saturdays", "sundays"};
  for (std::size_t i = 0; i < names.size() && word().size() >= min_name_letters; ++i)
    if (names.at(i).starts_with(word())) return i;
  return std::nullopt;
}

std::optional<std::size_t> RangeReader::find_month() const {
  constexpr std::array<std::string_view, 12> names{"january",   "february", "march",    "april",
                                                   "may",       "june",     "july",     "august",
                                                   "september", "october",  "november", "december"};
  const std::string_view typed = word() == "sept" ? "sep" : word();
  for (std::size_t i = 0; i < names.size(); ++i)
    if (typed == names.at(i) || typed == names.at(i).substr(0, min_name_letters)) return i;
  return std::nullopt;
}

std::optional<std::string> RangeReader::find_known_mistake() const {
  if (text_.contains('*')) return "cron expressions are not supported";
  if (word() == "after" || (rest_.starts_with('+') && !text_.contains(':')))
    return "a day cannot be relative to another; the Saturday after the second Tuesday is Sat day 12-18";
  if (const std::string_view letters = word().substr(digits()); letters == "am" || letters == "pm")
    return "times have 24 hours, so 5:00pm is 17:00";
  const bool is_abbreviation = (word().size() == 3 || word().size() == 4) && word() != "last" &&
                               !plugin::one_of("st dt et", word().substr(word().size() - 2)).empty();
  const bool is_zone = word() == "z" || word() == "utc" || rest_.starts_with('+') || rest_.starts_with('(') ||
                       is_abbreviation || find_zone(rest_) != nullptr;
  if (is_zone) return "a range cannot name a time zone; put the zone into the field timeZone";
  const std::string_view after_number = rest_.substr(digits(), 1);
  const bool has_three_numbers = after_number == "-" && rest_.substr(digits() + 1 + digits(digits() + 1), 1) == "-";
  const bool is_date = digits() > 0 && (after_number == "." || after_number == "/" || has_three_numbers);
  if ((is_date || digits() == 4) && !at_date())
    return "a date has the form 2027-12-24, or Dec 24 if it applies in each year";
  return std::nullopt;
}

void RangeReader::skip(std::size_t count) {
  rest_.remove_prefix(std::min(rest_.size(), rest_.find_first_not_of(' ', count)));
}

}  // namespace konductor::window
