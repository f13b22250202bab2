#include "core/history/history_line.hpp"

#include "core/model/command_roles.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <fmt/format.h>
#include <iterator>

namespace konductor::core {
namespace {

constexpr std::size_t max_value_bytes = 1024;

template <class Value>
struct LineField {
  std::string_view name;
  Value HistoryLine::* value;
};

constexpr LineField<std::string> text_fields[] = {
    {"kind", &HistoryLine::kind},     {"object", &HistoryLine::object},      {"claim", &HistoryLine::claim},
    {"uid", &HistoryLine::uid},       {"holder", &HistoryLine::holder},      {"pod", &HistoryLine::pod},
    {"key", &HistoryLine::key},       {"options", &HistoryLine::options},    {"item", &HistoryLine::item},
    {"end", &HistoryLine::end},       {"reason", &HistoryLine::reason},      {"outcome", &HistoryLine::outcome},
    {"detail", &HistoryLine::detail}, {"recording", &HistoryLine::recording}};
constexpr LineField<std::int64_t> number_fields[] = {{"seq", &HistoryLine::seq},
                                                     {"units", &HistoryLine::units},
                                                     {"token", &HistoryLine::token},
                                                     {"round", &HistoryLine::round},
                                                     {"lines", &HistoryLine::lines}};
constexpr LineField<std::optional<kube::WallTime>> time_fields[] = {
    {"requestedAt", &HistoryLine::requested_at}, {"grantedAt", &HistoryLine::granted_at}, {"at", &HistoryLine::at}};
constexpr std::string_view repeated_field = "repeated";
constexpr std::string_view token_string_field = "tokenString";  // for tools that round large numbers

struct EventText {
  std::string_view name;
  std::string_view message;
};

// In the order of HistoryEvent.
constexpr std::array<EventText, 11> event_texts{{{"unknown", ""},
                                                 {"granted", "claim granted"},
                                                 {"consumed", "units consumed"},
                                                 {"ended", "claim ended"},
                                                 {"opened", "object opened"},
                                                 {"closed", "object closed"},
                                                 {"failed", "object failed"},
                                                 {"started", "history started"},
                                                 {"alive", "history goes on"},
                                                 {"stopped", "history stopped"},
                                                 {"dropped", "log lines were dropped: the reader is too slow"}}};

void replace_marker(std::string& text, std::string_view with) {
  for (auto at = text.find(history_marker); at != std::string::npos; at = text.find(history_marker, at + with.size()))
    text.replace(at, history_marker.size(), with);
}

void append_name(std::string& fields, std::string_view name) {
  fields.append(",\"").append(name).append("\":");
}

/// Appends a JSON string of printable ASCII, so that neither a terminal nor a log store acts on a character.
void append_quoted(std::string& fields, const std::string& text) {
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  const bool needs_no_change =
      text.size() <= max_value_bytes && std::ranges::all_of(text, is_plain) && !text.contains(history_marker);
  if (needs_no_change) {
    fields.append(1, '"').append(text).append(1, '"');
    return;
  }
  std::string quoted = nlohmann::json(kube::cut_text(text, max_value_bytes))
                           .dump(-1, ' ', /*ensure_ascii=*/true, nlohmann::json::error_handler_t::replace);
  replace_marker(quoted, R"(konductor\u0045vent)");  // the same string to a JSON parser, but not to grep
  fields += quoted;
}

void append_seconds(std::string& fields, std::string_view name, kube::Duration time) {
  // `time` can be negative, because the clocks of a client and of two operators can differ by a second.
  const auto ms = std::max<std::int64_t>(std::chrono::floor<std::chrono::milliseconds>(time).count(), 0);
  append_name(fields, name);
  fmt::format_to(std::back_inserter(fields), "{}.{:03}", ms / 1000, ms % 1000);
}

/// Parses RFC 3339, and also the form that log exports use: "2024-01-15 10:30:00+0000".
Result<kube::WallTime> parse_exported_time(std::string_view value) {
  auto time = kube::parse_rfc3339(value);
  constexpr std::size_t date_end = 10;
  constexpr std::size_t min_size = 20;  // date, clock, and at least one character of a zone
  if (time || value.size() < min_size) return time;
  std::string text(value);
  if (text[date_end] == ' ') text[date_end] = 'T';
  // "+0000" becomes "+00:00".
  const char sign = text[text.size() - 5];
  if (sign == '+' || sign == '-') text.insert(text.size() - 2, 1, ':');
  return kube::parse_rfc3339(text);
}

template <class Number>
FieldRead read_exported_number(std::string_view value, Number& number) {
  if (value.ends_with(".0")) value.remove_suffix(2);  // some tools have only floating-point numbers
  const auto [rest, error] = std::from_chars(value.data(), value.data() + value.size(), number);
  return error == std::errc{} && rest == value.data() + value.size() ? FieldRead::taken : FieldRead::malformed;
}

/// Some claims only report units that were already spent. For such a claim, returns the value of the claim field that a
/// command's spent_units_flag() sets.
std::int64_t requested_units(const Claim& claim, const KindDeclaration& kind) {
  if (!kind.consumes()) return claim.spec.units;
  for (std::size_t i = 0; i < std::min(kind.claim_fields.size(), claim.spec.fields.size()); ++i) {
    const FieldValue& value = claim.spec.fields[i];
    if (!value.present || value.type != ValueType::integer) continue;
    for (const CommandDeclaration& command : kind.commands) {
      const FlagDeclaration* flag = spent_units_flag(kind, command);
      if (flag != nullptr && flag->path == kind.claim_fields[i].path) return value.integer;
    }
  }
  return claim.spec.units;
}

}  // namespace

std::string_view to_string(HistoryEvent event) noexcept {
  return event_texts[static_cast<std::size_t>(event)].name;
}

std::string history_name(const KindDeclaration& kind) {
  return kind.group == api_group ? kind.names.kind : kind.names.kind + "." + kind.group;
}

HistoryLine identity_line(const Claim& claim, const KindDeclaration& kind) {
  HistoryLine line{.object = kube::to_string(claim.spec.primitive),
                   .claim = claim.metadata.key,
                   .uid = claim.metadata.uid,
                   .holder = claim.spec.holder,
                   .pod = claim.spec.pod_name,
                   .key = std::string(identity_of(claim, kind))};
  for (std::size_t i = 0; i < std::min(kind.claim_fields.size(), claim.spec.fields.size()); ++i) {
    const FieldDeclaration& field = kind.claim_fields[i];
    if (field.choices.empty() || claim.spec.fields[i].text.empty()) continue;
    if (!line.options.empty()) line.options += ',';
    const std::string name = field.path.substr(field.path.find('.') + 1);
    line.options += name + "=" + claim.spec.fields[i].text;
  }
  return line;
}

void add_terms(HistoryLine& line, const Claim& claim, const KindDeclaration& kind) {
  // A claim holds no units while it waits, after it has ended, or if its grant has used the units up.
  line.units = claim.status.held_units > 0 ? claim.status.held_units : requested_units(claim, kind);
  if (claim.status.schedule) line.units += claim.status.schedule->units;
  line.requested_at = kube::WallTime{kube::Duration{claim.spec.requested_at}};
  if (claim.status.granted_at.empty()) return;
  line.item = claim.status.given;
  line.token = claim.status.token;
  if (claim.status.granted_time != 0) {
    line.granted_at = kube::WallTime{kube::Duration{claim.status.granted_time}};
  } else if (const auto time = kube::parse_rfc3339(claim.status.granted_at)) {
    line.granted_at = *time;
  }
}

void append_fields(std::string& fields, const HistoryLine& part) {
  for (const auto& [name, value] : text_fields) {
    if ((part.*value).empty()) continue;
    append_name(fields, name);
    append_quoted(fields, part.*value);
  }
  for (const auto& [name, value] : number_fields) {
    if (part.*value == 0) continue;
    append_name(fields, name);
    fields += std::to_string(part.*value);
  }
  if (part.token != 0) {
    append_name(fields, token_string_field);
    fmt::format_to(std::back_inserter(fields), "\"{}\"", part.token);
  }
  for (const auto& [name, value] : time_fields) {
    if (!(part.*value)) continue;
    append_name(fields, name);
    fields.append(1, '"').append(kube::to_rfc3339_micro(*(part.*value))).append(1, '"');
  }
  if (!part.repeated) return;
  append_name(fields, repeated_field);
  fields += "true";
}

void append_durations(std::string& fields, const HistoryLine& times, kube::WallTime at, bool has_ended) {
  if (times.requested_at) append_seconds(fields, "waitedSeconds", times.granted_at.value_or(at) - *times.requested_at);
  if (times.granted_at && has_ended) append_seconds(fields, "heldSeconds", at - *times.granted_at);
}

std::string history_text(HistoryEvent event, std::string_view fields, kube::WallTime now) {
  const EventText& texts = event_texts[static_cast<std::size_t>(event)];
  const char* const level = event == HistoryEvent::dropped ? "warning" : "info";
  return fmt::format("{{\"time\":\"{}\",\"level\":\"{}\",\"message\":\"{}\",\"{}\":\"{}\"{}}}\n",
                     kube::to_rfc3339_micro(now), level, texts.message, history_marker, texts.name, fields);
}

FieldRead read_history_field(HistoryLine& line, std::string_view name, std::string_view value) {
  for (const auto& field : text_fields) {
    if (field.name != name) continue;
    if (value.size() > 4 * max_value_bytes) return FieldRead::malformed;  // far more than we ever write
    line.*field.value = value;
    return FieldRead::taken;
  }
  if (name == token_string_field) return read_exported_number(value, line.token);
  if (name == "token") {
    // A log store may have rounded `token`. The value is only validated, and not stored, if tokenString has already
    // given the exact token, or if the value has the form 6.4e+18.
    const bool has_exponent = value.find_first_of("eE") != std::string_view::npos;
    double rounded = 0;
    if (line.token != 0 || has_exponent) return read_exported_number(value, rounded);
  }
  for (const auto& field : number_fields)
    if (field.name == name) return read_exported_number(value, line.*field.value);
  for (const auto& field : time_fields) {
    if (field.name != name) continue;
    const auto time = parse_exported_time(value);
    if (!time) return FieldRead::malformed;
    line.*field.value = *time;
    return FieldRead::taken;
  }
  if (name == repeated_field) {
    line.repeated = value == "true";
    return FieldRead::taken;
  }
  if (name != history_marker) return FieldRead::foreign;
  // An event of a later release stays `unknown`. Its line still counts in its recording.
  const auto* found = std::ranges::find(event_texts, value, &EventText::name);
  if (found != event_texts.end()) line.event = static_cast<HistoryEvent>(found - event_texts.begin());
  return FieldRead::taken;
}

std::string without_marker(std::string text) {
  replace_marker(text, "konductor-Event");
  return text;
}

}  // namespace konductor::core
