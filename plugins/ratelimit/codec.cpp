#include "ratelimit/codec.hpp"

#include <konductor/digest.hpp>
#include <konductor/duration.hpp>
#include <konductor/json.hpp>
#include <konductor/text.hpp>

// The JSON has the total as whole units and a remainder, and the buckets of all keys as one string. The schedules of
// keys have a second string, which the plugin of Konductor 0.7.0 ignores after a rollback.
namespace konductor::ratelimit {
namespace {

using plugin::JsonObject;

constexpr std::int64_t invalid = -1;  // below every valid range, so the range checks reject it
constexpr std::size_t digest_digits = 12;

bool is_within(Wide value, Wide min, Wide max) {
  return value >= min && value <= max;
}

/// Returns `absent` if the object lacks the field, and `invalid` if the field is not an integer.
std::int64_t integer_or(const JsonObject& object, std::string_view name, std::int64_t absent) {
  return object.raw(name).empty() ? absent : object.integer(name).value_or(invalid);
}

std::optional<Rate> parse_rate(const JsonObject& object, std::int64_t per, std::int64_t min_limit) {
  const Rate rate{integer_or(object, "limit", invalid), per, integer_or(object, "burst", /*absent=*/1)};
  if (!is_within(rate.limit, min_limit, max_units) || !is_within(rate.burst, 1, max_units)) return std::nullopt;
  return rate;
}

/// Reads space-separated entries in hexadecimal: the digest, the used parts, and optionally "/" and a pause's end.
bool parse_keys(std::string_view text, State& state) {
  while (!text.empty()) {
    std::string_view entry = plugin::take_until(' ', text);
    const std::string_view head = plugin::take_until('/', entry);
    if (head.size() <= digest_digits) return false;
    const auto digest = plugin::parse_hex<KeyDigest>(head.substr(0, digest_digits));
    const auto used = plugin::parse_hex<Wide>(head.substr(digest_digits));
    const auto until = entry.empty() ? 0 : plugin::parse_hex<std::int64_t>(entry).value_or(invalid);
    if (!digest || !used || *used > Wide{max_units} * state.per || until < 0) return false;
    const bool is_new_key = state.keys.emplace(*digest, Level{*used, until}).second;
    if (!is_new_key) return false;
  }
  return true;
}

/// Reads space-separated entries in hexadecimal: the digest of a key that the state has, and Level::scheduled.
bool parse_key_schedules(std::string_view text, State& state) {
  while (!text.empty()) {
    const std::string_view entry = plugin::take_until(' ', text);
    if (entry.size() <= digest_digits) return false;
    const auto digest = plugin::parse_hex<KeyDigest>(entry.substr(0, digest_digits));
    const auto scheduled = plugin::parse_hex<std::int64_t>(entry.substr(digest_digits));
    if (!digest || !state.keys.contains(*digest) || !scheduled || !is_within(*scheduled, 0, second)) return false;
    state.keys[*digest].scheduled = *scheduled;
  }
  return true;
}

std::string key_schedules_text(const State& state) {
  std::string text;
  for (const auto& [digest, level] : state.keys) {
    if (level.scheduled == 0) continue;
    if (!text.empty()) text += ' ';
    plugin::append_hex(text, digest, digest_digits);
    plugin::append_hex(text, level.scheduled);
  }
  return text;
}

std::string keys_text(const State& state) {
  std::string text;
  for (const auto& [digest, level] : state.keys) {
    if (!text.empty()) text += ' ';
    plugin::append_hex(text, digest, digest_digits);
    plugin::append_hex(text, level.used);
    if (level.paused_until > 0) {
      text += '/';
      plugin::append_hex(text, level.paused_until);
    }
  }
  return text;
}

}  // namespace

std::optional<KeyDigest> key_of(const plugin::Claim& claim, const Spec& spec) {
  const auto key = claim.string(key_field);
  if (!key || !spec.per_key) return std::nullopt;
  return plugin::digest(*key) >> (64 - 4 * digest_digits);  // keep the top 4 bits for each hexadecimal digit
}

std::optional<Spec> parse_spec(std::string_view json) {
  const auto object = JsonObject::parse(json);
  if (!object) return std::nullopt;
  Spec spec;
  if (!object->raw("per").empty()) spec.per_text = object->string("per").value_or("");
  const std::int64_t per = plugin::parse_duration(spec.per_text).value_or(invalid);
  const auto total = parse_rate(*object, per, /*min_limit=*/0);
  if (!total || !is_within(per, second, max_period)) return std::nullopt;
  spec.total = *total;
  if (!object->raw("perKey").empty()) {
    spec.per_key = parse_rate(object->object("perKey").value_or(JsonObject()), per, /*min_limit=*/1);
    if (!spec.per_key) return std::nullopt;
  }
  if (!object->raw("maxPause").empty()) {
    spec.max_pause_text = object->string("maxPause").value_or("");
    spec.max_pause = plugin::parse_duration(spec.max_pause_text).value_or(invalid);
    if (!is_within(spec.max_pause, second, max_pause_duration)) return std::nullopt;
  }
  if (!object->raw("maxDebt").empty()) {
    spec.max_debt = integer_or(*object, "maxDebt", invalid);
    if (!is_within(*spec.max_debt, 0, max_units)) return std::nullopt;
  }
  return spec;
}

std::optional<State> parse_state(std::string_view json) {
  const auto object = JsonObject::parse(json);
  if (!object) return std::nullopt;
  State state;
  if (object->names().empty()) return state;  // no grant was stored yet
  const auto required = [&object](std::string_view name) { return integer_or(*object, name, invalid); };
  state.at = required("at");
  state.per = required("per");
  const std::int64_t used = required("used");  // whole units of the total
  const std::int64_t part = required("part");  // the fraction of one more unit, in 1/per
  if (state.at < 0 || !is_within(used, 0, max_units)) return std::nullopt;
  if (!is_within(state.per, second, max_period) || !is_within(part, 0, state.per - 1)) return std::nullopt;
  state.total = {Wide{used} * state.per + part, integer_or(*object, "pausedUntil", /*absent=*/0)};
  state.max_debt = integer_or(*object, "maxDebt", /*absent=*/0);
  if (state.total.paused_until < 0 || !is_within(state.max_debt, 0, max_units)) return std::nullopt;
  state.total.scheduled = integer_or(*object, "scheduled", /*absent=*/0);
  if (!is_within(state.total.scheduled, 0, second)) return std::nullopt;
  if (object->raw("keys").empty()) return state;
  const auto keys = object->string("keys");
  if (!keys || !parse_keys(*keys, state)) return std::nullopt;
  if (object->raw("keySchedules").empty()) return state;
  const auto schedules = object->string("keySchedules");
  if (!schedules || !parse_key_schedules(*schedules, state)) return std::nullopt;
  return state;
}

std::string to_json(const State& state) {
  plugin::JsonWriter json;
  json.integer("at", state.at);
  if (const std::string text = key_schedules_text(state); !text.empty()) json.string("keySchedules", text);
  if (!state.keys.empty()) json.string("keys", keys_text(state));
  if (state.max_debt > 0) json.integer("maxDebt", state.max_debt);
  json.integer("part", static_cast<std::int64_t>(state.total.used % state.per));
  if (state.total.paused_until > 0) json.integer("pausedUntil", state.total.paused_until);
  json.integer("per", state.per);
  if (state.total.scheduled > 0) json.integer("scheduled", state.total.scheduled);
  return json.integer("used", static_cast<std::int64_t>(state.total.used / state.per)).text();
}

}  // namespace konductor::ratelimit
