#include "window/codec.hpp"

#include <konductor/json.hpp>
#include <konductor/text.hpp>

namespace konductor::window {
namespace {

using plugin::JsonObject;

constexpr Time end_of_last_year = 4'102'444'800'000'000;  // 2100-01-01T00:00:00Z

std::string quoted(const std::string& text) {
  return "\"" + plugin::one_line(text, /*max_bytes=*/128) + "\"";
}

bool has(const JsonObject& object, std::string_view field) {
  return !object.raw(field).empty() && object.raw(field) != "null";
}

std::string zone_name(const JsonObject& spec) {
  return has(spec, "timeZone") ? spec.string("timeZone").value_or("") : "UTC";
}

std::string note_of(const JsonObject& object) {
  return plugin::one_line(std::string(plugin::trimmed(object.string("note").value_or(""))), max_text_bytes);
}

std::optional<SpecError> read_zone(const JsonObject& spec, Schedule& schedule) {
  const std::string name = zone_name(spec);
  schedule.zone = find_zone(name);
  if (schedule.zone != nullptr) {
    if (const auto remark = schedule.zone->find_remark())
      schedule.remarks.push_back("timeZone " + quoted(name) + " " + *remark);
    return std::nullopt;
  }
  const Zone* nearest = nearest_zone(name);
  std::string advice = "Write a region and a city, such as Europe/Berlin, or UTC";
  if (nearest != nullptr) advice = "Did you mean " + std::string(nearest->name) + "?";
  return SpecError{"timeZone " + quoted(name) + " is not in the time zone database " + std::string(database_release()) +
                   ". " + advice};
}

std::optional<SpecError> read_ranges(const JsonObject& spec, const std::string& field, std::vector<Range>& ranges,
                                     std::vector<std::string>& remarks) {
  if (!has(spec, field)) return std::nullopt;
  const auto texts = spec.strings(field);
  if (!texts || texts->size() > max_ranges)
    return SpecError{field + " must be a list of at most " + std::to_string(max_ranges) + " strings"};
  for (const std::string& text : *texts) {
    const std::string subject = field + " has the range " + quoted(text) + ", which ";
    if (text.size() > max_text_bytes)
      return SpecError{subject + "has more than " + std::to_string(max_text_bytes) + " bytes. Shorten it"};
    auto range = parse_range(text);
    if (!range) return SpecError{subject + "cannot be read: " + range.error()};
    if (range->remark) remarks.push_back(subject + *range->remark);
    ranges.push_back(std::move(*range));
  }
  return std::nullopt;
}

std::optional<SpecError> read_override(const JsonObject& spec, Schedule& schedule) {
  if (!has(spec, "override")) return std::nullopt;
  const JsonObject given = spec.object("override").value_or(JsonObject());
  const std::string phase = given.string("phase").value_or("");
  if (phase != "Open" && phase != "Closed") return SpecError{"override.phase must be Open or Closed"};
  Override& overridden = schedule.overridden.emplace();
  overridden.is_open = phase == "Open";
  overridden.note = note_of(given);
  if (!has(given, "until")) return std::nullopt;
  const std::string until = given.string("until").value_or("");
  overridden.until = parse_rfc3339(until);
  if (overridden.until && *overridden.until < end_of_last_year) return std::nullopt;
  return SpecError{"override.until " + quoted(until) +
                   " is not a time in RFC 3339 before the year 2100. Write it like 2027-12-22T18:00:00Z, or leave it "
                   "out for an override without an end"};
}

}  // namespace

std::variant<Schedule, SpecError> parse_spec(std::string_view json) {
  const auto spec = JsonObject::parse(json);
  if (!spec) return SpecError{"the spec is not an object"};
  Schedule schedule;
  if (auto error = read_zone(*spec, schedule)) return std::move(*error);
  if (auto error = read_ranges(*spec, "open", schedule.open, schedule.remarks)) return std::move(*error);
  if (auto error = read_ranges(*spec, "closed", schedule.closed, schedule.remarks)) return std::move(*error);
  if (auto error = read_override(*spec, schedule)) return std::move(*error);
  if (!has(*spec, "open")) schedule.open.emplace_back().recurring = {{Days{}, {0, minutes_per_day}}};
  // An empty list is an error, because the user may mean either "always" or "never" by it.
  if (schedule.open.empty())
    return SpecError{"open is an empty list. Add a range such as Mon-Fri 22:00-06:00, or leave the field out"};
  return schedule;
}

const Zone* parse_zone(std::string_view json) {
  return find_zone(zone_name(JsonObject::parse(json).value_or(JsonObject())));
}

std::optional<Override> parse_state(std::string_view json) {
  const auto state = JsonObject::parse(json);
  if (state && !has(*state, "frozen")) return std::nullopt;
  Override freeze;
  if (state) freeze.until = state->integer("until");
  if (state) freeze.note = note_of(*state);
  if (freeze.until >= end_of_last_year) freeze.until.reset();
  return freeze;
}

std::string state_json(const std::optional<Override>& freeze) {
  plugin::JsonWriter state;
  if (freeze) state.boolean("frozen", true);
  if (freeze && freeze->until) state.integer("until", *freeze->until);
  if (freeze && !freeze->note.empty()) state.string("note", freeze->note);
  return state.text();
}

}  // namespace konductor::window
