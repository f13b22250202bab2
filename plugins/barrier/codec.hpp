#pragma once

#include "barrier/types.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::barrier {

std::optional<Spec> parse_spec(std::string_view json);  // nothing if the spec is invalid

std::optional<State> parse_state(std::string_view json);  // nothing if to_json() could not have written this

/// Reads the digests of the participants that have passed, from the JSON of the state. Empty if none are stored.
Roster parse_roster(std::string_view json);

std::string to_json(const State& state, const Roster& roster = {});
std::string status_json(const State& state, const RoundSummary& summary, std::optional<std::int64_t> deadline);

std::string_view to_string(Phase phase);

}  // namespace konductor::barrier
