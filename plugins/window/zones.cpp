#include "window/zones.hpp"

#include "window/zone_table.hpp"

#include <konductor/detail/edit_distance.hpp>
#include <konductor/text.hpp>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <iterator>
#include <string>

// The script generate-zones writes the table in zone_table.hpp. `table::offsets` has the offsets of all zones. A Zone
// owns `offset_count` of them from the index `first_offset` on, sorted by time, and has at least one.
namespace konductor::window {
namespace {

using plugin::detail::edit_distance;

/// Returns the name in lower case, without blanks at its ends, and with "_" for each other blank.
/// People write "America/New York" for "America/New_York".
std::string comparable(std::string_view name) {
  std::string text(plugin::trimmed(name));
  for (char& c : text) c = c == ' ' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text;
}

std::string_view city_of(std::string_view name) {
  return name.substr(name.rfind('/') + 1);
}

}  // namespace

OffsetPeriod Zone::period_at(Minute utc) const {
  const Offset* const first = table::offsets + first_offset;
  const Offset* const last = first + offset_count;
  // The search skips the zone's first offset, which thus also applies to all earlier times.
  const Offset* const next = std::ranges::upper_bound(first + 1, last, utc, {}, &Offset::since);
  OffsetPeriod period{std::prev(next)->minutes, std::nullopt};
  if (next != last) period.end = next->since;
  return period;
}

std::string Zone::local_time(Time time) const {
  return to_rfc3339(time, period_at(time / micros_per_minute).offset);
}

std::optional<std::string> Zone::find_remark() const {
  const std::string_view own_name = name;
  const Minute offset = period_at(0).offset;
  const bool has_inverted_sign = own_name.starts_with("Etc/GMT") && offset != 0;
  if (!has_inverted_sign && plugin::one_of("EST MST GMT", own_name).empty()) return std::nullopt;
  const std::string distance = std::to_string(std::abs(offset) / 60) + (offset < 0 ? "h behind UTC" : "h ahead of UTC");
  return "is " + (offset == 0 ? "UTC" : distance) + " all year, without daylight saving time" +
         (has_inverted_sign ? ". The sign in such a name is the opposite of the offset" : "") +
         ". For the local time of a place, write a region and a city, such as America/New_York";
}

const Zone* find_zone(std::string_view name) {
  const std::string wanted = comparable(name);
  for (const Zone& zone : table::zones)
    if (std::string_view(zone.name).size() == wanted.size() && comparable(zone.name) == wanted) return &zone;
  return nullptr;
}

const Zone* nearest_zone(std::string_view name) {
  // The input is cut to twice the size of the longest name, which bounds the cost of edit_distance().
  const std::string typed = comparable(name.substr(0, 2 * sizeof(Zone::name)));
  const std::string_view city = city_of(typed);
  const Zone* nearest = nullptr;
  std::pair<std::size_t, std::size_t> shortest;  // the distance of the city, then that of the whole name
  for (const Zone& zone : table::zones) {
    const std::string known = comparable(zone.name);
    // Etc/GMT+2 is two hours behind UTC, so it is the opposite of what somebody means by GMT+2. And an abbreviation
    // such as EST has no daylight saving time, which would surprise somebody who has typed EDT.
    if (known.starts_with("etc/") || !known.contains('/')) continue;
    const std::size_t city_distance = edit_distance(city, city_of(known));
    if (city_distance > city.size() / 5) continue;  // allows one typo in five letters
    const std::pair distance(city_distance, edit_distance(typed, known));
    if (nearest != nullptr && shortest <= distance) continue;
    nearest = &zone;
    shortest = distance;
  }
  return nearest;
}

std::string_view database_release() {
  return table::release;
}

}  // namespace konductor::window
