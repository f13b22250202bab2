#include "window/ranges.hpp"

#include "window/range_reader.hpp"

#include <konductor/text.hpp>

#include <utility>

namespace konductor::window {
namespace {

constexpr const char* recurring_example = "Write it like Mon-Fri 22:00-06:00, third Sat, Dec 24-Jan 2 or 2027-12-24";
constexpr const char* dated_example = "Write it like 2027-12-20/2028-01-03, or like 2027-12-24 12:00-18:00";

constexpr Minute noon = minutes_per_day / 2;
constexpr Span whole_day{0, minutes_per_day};

template <std::size_t Size>
std::size_t first_of(const std::bitset<Size>& bits) {
  std::size_t index = 0;
  while (index + 1 < Size && !bits[index]) ++index;
  return index;
}

/// Reads the second time of "22:00-06:00", which may be on the next day.
Span read_end_time(RangeReader& reader, Minute first) {
  const Minute last = reader.time();
  if (first == minutes_per_day) reader.fail("a range cannot begin at 24:00; write 00:00 of the next day");
  if (first == last) reader.fail("it begins and ends at the same time; write 00:00-24:00 for a whole day");
  if (last > first) return {first, as_end(last)};
  const bool may_mean_afternoon = first < noon + 60 && last >= 60 && last + noon > first;
  if (may_mean_afternoon)
    reader.remark = "ends on the next morning. If you mean the afternoon, write " + to_hours_and_minutes(last + noon);
  return {first, last + minutes_per_day};
}

/// Reads the end of "Fri 12:00-Mon 06:00".
Span read_end_in_week(RangeReader& reader, const Days& days, Minute first) {
  const auto days_later = static_cast<Minute>(reader.weekday()) - static_cast<Minute>(first_of(days.weekdays));
  const Minute last = reader.time();
  Minute midnight = days_later * minutes_per_day;
  if (midnight + last < first) midnight += minutes_per_week;
  if (days.weekdays.count() != 1) reader.fail("if it ends on a named day, it must begin on exactly one day");
  if (midnight + last == first) reader.fail("it begins and ends at the same time");
  return {first, midnight + as_end(last)};
}

/// Reads the end of "Dec 24 12:00-Jan 2 06:00". The result has the first day, the days between, and the last day.
std::vector<Recurring> read_end_in_year(RangeReader& reader, const Days& days, Minute first) {
  const std::size_t first_date = first_of(days.dates);
  const std::size_t last_date = read_yearly_date(reader);
  const Minute end = as_end(reader.time());
  if (days.dates.count() != 1 || !days.weekdays.all() || days.dates_from_end.any())
    reader.fail("if it ends on a date, it must begin on exactly one date");
  const bool is_in_one_month = first_date / max_month_days == last_date / max_month_days;
  if (is_in_one_month && std::pair(last_date, end) <= std::pair(first_date, first))
    reader.fail("its end is not after its beginning");
  if (first_date == last_date) return {{days, {first, end}}};
  Days between;
  between.dates = from_to<Dates{}.size()>(first_date, last_date).reset(first_date).reset(last_date);
  Days last;
  last.dates.reset().set(last_date);
  return {{days, {first, minutes_per_day}}, {between, whole_day}, {last, {0, end}}};
}

std::vector<Recurring> read_recurring(RangeReader& reader) {
  const Days days = reader.at_time() ? Days{} : read_days(reader);
  if (reader.at_end()) return {{days, whole_day}};
  reader.take(',');
  const Minute first = reader.time();
  if (!reader.take('-')) reader.fail_expecting("a dash and a second time");
  if (reader.at_weekday()) return {{days, read_end_in_week(reader, days, first)}};
  if (reader.at_month()) return read_end_in_year(reader, days, first);
  return {{days, read_end_time(reader, first)}};
}

Span read_dated(RangeReader& reader) {
  const Minute date = reader.date();
  const bool has_time = reader.at_time();
  const Minute time = has_time ? reader.time() : 0;
  if (!reader.take('/') && !reader.take('-')) {
    if (has_time) reader.fail_expecting("a dash and a second time");
    return {date, date + minutes_per_day};
  }
  if (has_time && !reader.at_date()) {  // the end is only a time: "2027-12-24 12:00-18:00"
    const Span span = read_end_time(reader, time);
    return {date + span.first, date + span.end};
  }
  const Minute last_date = reader.date();
  const Minute last_time = reader.at_time() ? reader.time() : minutes_per_day;  // by default the whole last day
  if (last_date < date) reader.fail("its last date is before its first date");
  if (last_date + last_time <= date + time) reader.fail("its end is not after its beginning");
  return {date + time, last_date + as_end(last_time)};
}

}  // namespace

std::expected<Range, std::string> parse_range(std::string_view text) {
  RangeReader reader(plugin::take_until('#', text));
  Range range;
  range.note = plugin::trimmed(text);
  if (reader.at_end()) reader.fail("it is empty");
  const bool is_dated = reader.at_date();
  if (is_dated) {
    range.dated = read_dated(reader);
  } else {
    range.recurring = read_recurring(reader);
  }
  reader.expect_end();
  if (const auto& error = reader.error())
    return std::unexpected(*error + ". " + (is_dated ? dated_example : recurring_example));
  range.remark = reader.remark;
  return range;
}

}  // namespace konductor::window
