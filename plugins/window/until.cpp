#include "window/until.hpp"

#include "window/range_reader.hpp"

#include <konductor/duration.hpp>
#include <konductor/text.hpp>

#include <algorithm>

namespace konductor::window {
namespace {

/// Returns the first UTC minute from `utc` on at which the local clock has reached `clock`.
Minute first_minute_from(const Zone& zone, Minute utc, Minute clock) {
  OffsetPeriod period = zone.period_at(utc);
  for (; period.end && clock - period.offset >= *period.end; period = zone.period_at(utc)) utc = *period.end;
  return std::max(utc, clock - period.offset);
}

Minute next_occurrence(const Zone& zone, Minute utc, Minute time) {
  const OffsetPeriod period = zone.period_at(utc);
  const Minute today = start_of_day(utc + period.offset) + time;
  if (today > utc + period.offset) return first_minute_from(zone, utc, today);
  const bool is_repeated = period.end && *period.end + zone.period_at(*period.end).offset <= today;
  return is_repeated ? first_minute_from(zone, *period.end, today)
                     : first_minute_from(zone, utc, today + minutes_per_day);
}

}  // namespace

std::expected<std::string, std::string> read_until(std::string_view typed, const Zone* zone, Time now) {
  typed = plugin::trimmed(typed);
  if (parse_rfc3339(typed)) return std::string(typed);
  if (const auto duration = plugin::parse_typed_duration(typed))
    return zone != nullptr ? zone->local_time(now + *duration) : to_rfc3339(now + *duration, 0);
  RangeReader reader(typed);
  const std::optional<Minute> date = reader.at_date() ? std::optional(reader.date()) : std::nullopt;
  const Minute time = date && reader.at_end() ? minutes_per_day : as_end(reader.time());
  if (reader.error() || !reader.at_end())
    return std::unexpected(
        "is not a valid time. Write it like 2h, 18:00, 2027-12-22 or \"2027-12-22 18:00\" in the Window's time zone, "
        "or like 2027-12-22T18:00:00Z");
  if (zone == nullptr)
    return std::unexpected("needs the Window's timeZone, which is unknown. Correct it, or write a duration such as 2h");
  const Minute utc = date ? first_minute_from(*zone, *date - minutes_per_day, *date + time)
                          : next_occurrence(*zone, now / micros_per_minute, time);
  return zone->local_time(utc * micros_per_minute);
}

}  // namespace konductor::window
