#include "barrier/codec.hpp"

#include <konductor/duration.hpp>
#include <konductor/json.hpp>
#include <konductor/time.hpp>

namespace konductor::barrier {
namespace {

using plugin::JsonObject;
using plugin::JsonWriter;

// Each read_ function returns false if a field has an invalid value. An absent field is valid.

/// Call this after read_timeout(), because it checks `spec.timeout`.
bool read_quorum(const JsonObject& object, Spec& spec) {
  if (!object.raw("quorum").empty()) {
    spec.quorum = object.integer("quorum");
    if (!spec.quorum || *spec.quorum < 1 || *spec.quorum > spec.expected) return false;
  }
  if (object.raw("quorumPolicy").empty()) return true;
  const auto policy = object.string("quorumPolicy");
  spec.at_timeout = policy == "AtTimeout";
  if (spec.at_timeout) return spec.quorum && spec.timeout;  // AtTimeout requires both fields
  return policy == "Immediate";
}

bool read_timeout(const JsonObject& object, Spec& spec) {
  if (object.raw("timeout").empty()) return true;
  spec.timeout_text = object.string("timeout").value_or("");
  spec.timeout = plugin::parse_duration(spec.timeout_text);
  return spec.timeout && *spec.timeout >= min_timeout && *spec.timeout <= max_timeout;
}

bool read_reusable(const JsonObject& object, Spec& spec) {
  if (object.raw("reusable").empty()) return true;
  const auto reusable = object.boolean("reusable");
  spec.reusable = reusable.value_or(false);
  return reusable.has_value();
}

/// Call this after read_reusable(), because it checks `spec.reusable`.
bool read_first_round(const JsonObject& object, Spec& spec) {
  if (object.raw("firstRound").empty()) return true;
  spec.first_round = object.integer("firstRound").value_or(0);
  return spec.reusable && spec.first_round >= 1 && spec.first_round <= max_round;
}

bool read_verdict(const JsonObject& object, State& state) {
  if (object.raw("reason").empty()) return true;
  const auto arrived = object.integer("arrived");
  const auto expected = object.integer("expected");
  const auto reason = object.string("reason");
  if (!arrived || !expected || !reason) return false;
  state.verdict = {*arrived, *expected, *reason, object.string("message").value_or(""), object.string("missing")};
  return true;
}

bool read_time(const JsonObject& object, const char* name, std::optional<std::int64_t>& time) {
  time = object.integer(name);
  if (!time) return object.raw(name).empty();
  return *time >= 0 && *time <= max_time;
}

}  // namespace

std::optional<Spec> parse_spec(std::string_view json) {
  const auto object = JsonObject::parse(json);
  const auto expected = object ? object->integer("expected") : std::nullopt;
  if (!expected || *expected < 1 || *expected > max_expected) return std::nullopt;
  Spec spec;
  spec.expected = *expected;
  const bool understood = read_timeout(*object, spec) && read_quorum(*object, spec) && read_reusable(*object, spec) &&
                          read_first_round(*object, spec);
  return understood ? std::optional(spec) : std::nullopt;
}

std::optional<State> parse_state(std::string_view json) {
  const auto object = JsonObject::parse(json);
  if (!object) return std::nullopt;
  State state;
  if (object->raw("round").empty()) return state;  // no decision was stored yet
  state.round = object->integer("round").value_or(0);
  state.opened = object->integer("opened").value_or(-1);
  if (state.round < 1 || state.round > max_round) return std::nullopt;
  const bool has_valid_times = read_time(*object, "first", state.first) &&
                               read_time(*object, "inTime", state.in_time) && read_time(*object, "since", state.since);
  if (!has_valid_times || !read_verdict(*object, state)) return std::nullopt;
  const bool failed = object->boolean("failed").value_or(false);
  const bool open = state.verdict && !failed;
  const bool is_opened_valid = open ? state.opened == state.round : state.opened >= 0 && state.opened < state.round;
  if (!is_opened_valid) return std::nullopt;
  if (failed && !state.verdict) return std::nullopt;
  return state;
}

Roster parse_roster(std::string_view json) {
  return JsonObject::parse(json).value_or(JsonObject()).integers("roster").value_or(Roster());
}

std::string to_json(const State& state, const Roster& roster) {
  JsonWriter writer;
  writer.integer("round", state.round).integer("opened", state.opened);
  if (state.first) writer.integer("first", *state.first);
  if (state.in_time) writer.integer("inTime", *state.in_time);
  if (state.since) writer.integer("since", *state.since);
  if (!state.verdict) return writer.text();
  if (state.phase() == Phase::failed) writer.boolean("failed", true);
  writer.integer("arrived", state.verdict->arrived).integer("expected", state.verdict->expected);
  writer.string("reason", state.verdict->reason).string("message", state.verdict->message);
  if (state.verdict->missing) writer.string("missing", *state.verdict->missing);
  std::vector<std::string> digests;
  digests.reserve(roster.size());
  for (const std::int64_t digest : roster) digests.push_back(std::to_string(digest));
  if (!digests.empty()) writer.json("roster", JsonWriter::list(digests));
  return writer.text();
}

std::string status_json(const State& state, const RoundSummary& summary, std::optional<std::int64_t> deadline) {
  // The status is a merge patch, so only null removes a value that an earlier decision has written.
  const auto or_null = [](const std::optional<std::string>& text) { return text ? JsonWriter::quoted(*text) : "null"; };
  return JsonWriter()
      .string("phase", to_string(state.phase()))
      .integer("arrived", summary.arrived)
      .string("progress", std::to_string(summary.arrived) + "/" + std::to_string(summary.expected))
      .integer("round", state.round)
      .integer("openedRound", state.opened)
      .json("deadline", or_null(deadline.transform(plugin::time_text)))
      .json("missing", or_null(summary.missing))
      .text();
}

std::string_view to_string(Phase phase) {
  constexpr std::string_view names[] = {"Waiting", "Open", "Failed"};
  return names[static_cast<std::size_t>(phase)];
}

}  // namespace konductor::barrier
