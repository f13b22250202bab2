#pragma once

#include "window/calendar.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// The time zones of the IANA database, from 2020 to the end of `last_year`.
namespace konductor::window {

/// From the UTC minute `since` on, the local clock is ahead of UTC by `minutes`.
struct Offset {
  std::int32_t since;
  std::int32_t minutes;
};

/// A time in which a zone's offset does not change.
struct OffsetPeriod {
  Minute offset = 0;
  std::optional<Minute> end;  // in UTC; absent: the offset never changes again
};

struct Zone {
  char name[33];  // no pointer, so that loading the plugin need not relocate the table
  std::uint16_t first_offset;
  std::uint16_t offset_count;

  [[nodiscard]] OffsetPeriod period_at(Minute utc) const;
  /// Formats a time in RFC 3339, as the zone's clock shows it.
  [[nodiscard]] std::string local_time(Time time) const;
  /// Returns a sentence without its subject, if people may expect something else of the zone's name.
  [[nodiscard]] std::optional<std::string> find_remark() const;
};

/// Returns the zone with this name in any letter case, or null.
[[nodiscard]] const Zone* find_zone(std::string_view name);
/// Returns the zone that the user may have meant, or null if no name is close.
[[nodiscard]] const Zone* nearest_zone(std::string_view name);
/// Returns the release of the database, such as "2026f".
[[nodiscard]] std::string_view database_release();

}  // namespace konductor::window
