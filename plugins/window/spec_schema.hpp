#pragma once

#include "window/zone_table.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

/// The schema of a Window's spec. Its patterns let the API server refuse a typo, which would otherwise close the
/// Window.
///
/// A pattern must accept all that the plugin accepts. It may accept more, such as dates in the wrong order. A rule in
/// CEL could say more, but before Kubernetes 1.33 a stored Window that broke the rule could not get a status.
namespace konductor::window {
namespace schema {

/// The API server's error shows only the pattern. So the pattern begins with advice, which it matches zero times.
constexpr std::string with_advice(const std::string& advice, const std::string& pattern) {
  return "(" + advice + "){0}(?is:^" + pattern + "$)";
}

/// Follows the grammar of parse_range(). Backslashes are doubled for JSON.
constexpr std::string range_pattern() {
  const std::string blanks = "[^!-~]*";  // this class and the next include the lookalikes that RangeReader knows
  const std::string dash = "[^ -,.-~]";
  const auto token = [&](const std::string& choices) { return "(" + choices + ")" + blanks; };
  const auto list = [&](const std::string& item) { return item + "([^ -+.-~]" + blanks + item + ")*"; };
  const std::string to = dash + blanks;

  const std::string weekday = token("(mon|tues?|wed(n(es?)?)?|thu(rs?)?|fri|sat(ur?)?|sun)(d|da|days?)?");
  const std::string month = token(
      "jan(uary)?|feb(ruary)?|mar(ch)?|apr(il)?|may|june?|july?|aug(ust)?|sep(t|tember)?|oct(ober)?|(nov|dec)(ember)?");
  const std::string number = token(R"([12]\\d|3[01]|0?[1-9])");
  const std::string ordinal = token("first|second|third|fourth|fifth|last|1st|2nd|3rd|[45]th");
  const std::string day = "days?" + blanks;
  const std::string time = token(R"(([01]?\\d|2[0-3]):[0-5]\\d(:00)?|24:00(:00)?|23:59:59)");
  const std::string date = R"((19[7-9]|20\\d)\\d)" + dash + "((0?[1-9]|1[0-2])" + dash +
                           R"((0?[1-9]|[12]\\d)|(0?[13-9]|1[0-2]))" + dash + "30|(0?[13578]|1[02])" + dash + "31)" +
                           blanks + "t?";

  const std::string numbers = day + list(number);
  const std::string in_month = list(weekday) + "(" + numbers + ")?|" + numbers + "|" + list(ordinal) + "(" + weekday +
                               "|(" + number + ")?" + day + ")";
  const std::string in_year =
      month + "(" + number + ")?([^ -+.-~]" + blanks + "(" + month + "(" + number + ")?|" + number + "))*";
  const std::string comma = "(," + blanks + ")*";
  const std::string days = "((" + in_month + ")(" + token("of|in") + list(month) + ")?|" + in_year + ")";
  const std::string recurring =
      "(" + days + ")?(" + comma + time + to + "(" + weekday + "|" + month + number + ")?" + time + ")?";
  const std::string until = "[^ -,.0-~]" + blanks;  // a dash or a slash
  const std::string dated = date + "((" + time + ")?" + until + date + "(" + time + ")?|" + time + until + time + ")?";
  return with_advice(
      "a range such as Mon-Fri 22:00-06:00, third Sat, Dec 24-Jan 2 or 2027-12-24, without a time zone, and not cron",
      blanks + R"(\\b()" + recurring + "|" + dated + ")(#.*)?");
}

/// Accepts any region and city, because a list of all zones would make the error unreadable.
constexpr std::string zone_pattern() {
  std::string names = ".+/.+";
  for (const Zone& zone : table::zones) {
    const std::string_view name = zone.name;
    if (name.contains('/')) continue;
    names += '|';
    for (const char letter : name) names += letter == '+' ? std::string("[+]") : std::string(1, letter);
  }
  return with_advice("a time zone such as Europe/Berlin or UTC", R"(\\s*()" + names + R"()\\s*)");
}

constexpr std::string text() {
  const std::string range = R"("type": "string", "maxLength": 200, "pattern": ")" + range_pattern() + "\"";
  return R"json({
  "properties": {
    "timeZone": {"type": "string", "maxLength": 64, "default": "UTC", "pattern": ")json" +
         zone_pattern() + R"json(",
      "description": "timeZone is the time zone of open and closed, as a name of the IANA database such as Europe/Berlin. Default: UTC."},
    "open": {"type": "array", "minItems": 1, "maxItems": 200,
      "description": "open lists the time ranges in which work may start, such as Mon-Fri 22:00-06:00. Default: work may start at any time.",
      "items": {)json" +
         range + R"json(,
        "description": "One range, such as Mon-Fri 22:00-06:00, Fri 12:00-Mon 06:00, third Sat, day 1, Dec 24-Jan 2, or 2027-12-20/2028-01-03. Times that cross midnight belong to the day on which they begin. A last date is included."}},
    "closed": {"type": "array", "maxItems": 200,
      "description": "closed lists the time ranges in which no work may start, such as Dec 24-Jan 2. It takes precedence over open.",
      "items": {)json" +
         range + R"json(,
        "description": "One range, written like a range of open. Text after # is a note, which waiting work shows, also in other namespaces."}},
    "override": {"type": "object", "required": ["phase"],
      "description": "override opens or closes the Window manually. It takes precedence over the ranges in open and closed.",
      "properties": {
        "phase": {"type": "string", "enum": ["Open", "Closed"], "description": "phase is the phase that the override forces, Open or Closed."},
        "note": {"type": "string", "maxLength": 200, "description": "note says why the Window is opened or closed manually. Waiting work shows it, also in other namespaces."},
        "until": {"type": "string", "format": "date-time", "maxLength": 64,
          "description": "until is when the override expires, as a time in RFC 3339 format. If an Open override has replaced a Closed override, the Closed override then applies again. Default: the override lasts until you remove it."}}}}})json";
}

/// A std::string cannot outlive the compilation.
inline constexpr auto characters = [] {
  std::array<char, text().size()> copy{};
  std::ranges::copy(text(), copy.begin());
  return copy;
}();

}  // namespace schema

inline constexpr std::string_view spec_schema{schema::characters.data(), schema::characters.size()};

}  // namespace konductor::window
