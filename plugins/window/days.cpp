#include "window/days.hpp"

#include <array>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::window {
namespace {

constexpr std::array<std::size_t, 12> month_lengths{31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};  // in a leap year
constexpr std::size_t february = 1;
constexpr std::size_t min_month_days = 28;
constexpr std::size_t leap_day = (february * max_month_days) + min_month_days;

using DaysOfMonth = std::bitset<max_month_days>;
using Months = std::bitset<12>;

/// The days of a month that a range names, as in Days.
struct InMonth {
  DaysOfMonth days;
  DaysOfMonth days_from_end;
  std::size_t needed_length = 0;  // a shorter month lacks a whole item of the list
};

/// Reads "Mon", "Mon-Fri", "Fri-Mon", and lists of them with commas. The same form serves months and days of a month.
template <std::size_t Size>
std::bitset<Size> read_list(RangeReader& reader, std::size_t (RangeReader::*read)()) {
  std::bitset<Size> list;
  for (bool has_more = true; has_more; has_more = reader.continues_list()) {
    const std::size_t first = (reader.*read)();
    list |= from_to<Size>(first, reader.take('-') ? (reader.*read)() : first);
  }
  return list;
}

bool take_day(RangeReader& reader) {
  return reader.take_word("day") || reader.take_word("days");
}

InMonth read_day_numbers(RangeReader& reader) {
  InMonth named{.days = read_list<max_month_days>(reader, &RangeReader::day_of_month), .days_from_end = {}};
  // "day 28-31" and "day 30-2" have a day in each month. "day 30-31" has none in February.
  const bool continues_in_next_month = named.days[max_month_days - 1] && named.days[0] && named.days[1];
  for (std::size_t day = min_month_days; day < max_month_days && !continues_in_next_month; ++day)
    if (named.days[day] && !named.days[day - 1]) named.needed_length = day + 1;
  return named;
}

constexpr std::size_t last_ordinal = 5;

std::optional<std::size_t> take_ordinal(RangeReader& reader) {
  constexpr std::array<std::string_view, last_ordinal> words{"first", "second", "third", "fourth", "fifth"};
  constexpr std::array<std::string_view, last_ordinal> numbers{"1st", "2nd", "3rd", "4th", "5th"};
  for (std::size_t i = 0; i < words.size(); ++i)
    if (reader.take_word(words.at(i)) || reader.take_word(numbers.at(i))) return i;
  return reader.take_word("last") ? std::optional(last_ordinal) : std::nullopt;
}

/// Reads what follows the first word of "first,third Sat", "last day" or "last 3 days".
InMonth read_after_ordinal(RangeReader& reader, std::size_t first, Days& days) {
  InMonth named;
  if (first == last_ordinal && reader.at_number()) {
    named.days_from_end = from_to<max_month_days>(0, reader.day_of_month());
    if (!take_day(reader)) reader.fail_expecting("the word \"days\"");
    return named;
  }
  auto ordinals = std::bitset<last_ordinal + 1>{}.set(first);
  while (reader.take(',')) {
    const auto next = take_ordinal(reader);
    if (!next) reader.fail_expecting("a word such as \"third\" or \"last\"");
    ordinals.set(next.value_or(first));
  }
  std::size_t width = 1;  // of the part of the month that one ordinal stands for
  if (!take_day(reader)) {
    days.weekdays.reset().set(reader.weekday());
    width = days.weekdays.size();
    if (reader.take('-')) reader.fail("it names several days; give it times, as in fourth Thu of Nov 00:00-Fri 24:00");
  }
  const auto part = from_to<max_month_days>(0, width - 1);
  for (std::size_t i = 0; i < last_ordinal; ++i)
    if (ordinals[i]) named.days |= part << (i * width);
  if (ordinals[last_ordinal]) named.days_from_end = part;
  if (named.days[min_month_days])
    reader.remark = "skips each month that has only four such days. To get one in each month, write \"last\"";
  return named;
}

Days read_weekly_or_monthly(RangeReader& reader) {
  Days days;
  InMonth named{.days = ~DaysOfMonth{}, .days_from_end = {}};
  if (const auto ordinal = take_ordinal(reader)) {
    named = read_after_ordinal(reader, *ordinal, days);
  } else if (take_day(reader)) {
    named = read_day_numbers(reader);
  } else if (reader.at_number()) {
    reader.fail_expecting("a time such as 9:00, or a date such as Sep 17");
  } else {
    days.weekdays = read_list<7>(reader, &RangeReader::weekday);
    if (take_day(reader)) named = read_day_numbers(reader);
  }
  const bool names_months = reader.take_word("of") || reader.take_word("in");
  const Months months = names_months ? read_list<12>(reader, &RangeReader::month) : ~Months{};
  days.dates.reset();
  bool exists = named.days_from_end.any();
  for (std::size_t month = 0; month < months.size(); ++month) {
    if (!months[month]) continue;
    exists = exists || (named.days & from_to<max_month_days>(0, month_lengths.at(month) - 1)).any();
    days.dates |= Dates{named.days.to_ullong()} << (month * max_month_days);
    days.dates_from_end |= Dates{named.days_from_end.to_ullong()} << (month * max_month_days);
    if (named.needed_length > (month == february ? min_month_days : month_lengths.at(month)))
      reader.remark = "skips each month that has no day " + std::to_string(named.needed_length) +
                      ". For the end of each month, write \"last day\"";
  }
  if (!exists) reader.fail("these months have no such day");
  return days;
}

std::size_t read_date_in(RangeReader& reader, std::size_t month) {
  const std::size_t day = reader.day_of_month();
  if (day >= month_lengths.at(month)) reader.fail("that month has no day " + std::to_string(day + 1));
  return (month * max_month_days) + day;
}

/// The bits of a date, or of a whole month.
struct Period {
  std::size_t first = 0;
  std::size_t last = 0;
};

/// Reads "Dec" or "Dec 24". After a date, "26" is another day of that month.
Period read_period(RangeReader& reader, const std::optional<Period>& previous) {
  const bool omits_month = previous && previous->first == previous->last && reader.at_number();
  const std::size_t month = omits_month ? previous->last / max_month_days : reader.month();
  if (!reader.at_number()) return {month * max_month_days, ((month + 1) * max_month_days) - 1};
  const std::size_t date = read_date_in(reader, month);
  return {date, date};
}

Days read_yearly(RangeReader& reader) {
  Days days;
  days.dates.reset();
  std::optional<Period> to;
  for (bool has_more = true; has_more; has_more = reader.continues_list()) {
    const Period from = read_period(reader, to);
    to = reader.take('-') ? read_period(reader, from) : from;
    if (to->last < from.first && to->last / max_month_days == from.first / max_month_days)
      reader.fail("its last date is before its first date");
    if (from.first == leap_day && to->last == leap_day) reader.remark = "applies to Feb 29 only in leap years";
    days.dates |= from_to<Dates{}.size()>(from.first, to->last);
  }
  return days;
}

}  // namespace

Days read_days(RangeReader& reader) {
  return reader.at_month() ? read_yearly(reader) : read_weekly_or_monthly(reader);
}

std::size_t read_yearly_date(RangeReader& reader) {
  return read_date_in(reader, reader.month());
}

}  // namespace konductor::window
