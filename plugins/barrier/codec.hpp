#pragma once

#include "barrier/types.hpp"

#include <optional>
#include <string>
#include <string_view>

/// Converts the spec, state and status of a Barrier from and to JSON.
namespace konductor::barrier {

/// Returns nothing if the JSON is not a valid spec.
std::optional<Spec> parse_spec(std::string_view json);

/// Returns nothing if to_json() could not have written this JSON.
std::optional<State> parse_state(std::string_view json);

/// Reads the roster from the JSON of the state. It is empty if none is stored.
Roster parse_roster(std::string_view json);

std::string to_json(const State& state, const Roster& roster = {});
std::string status_json(const State& state, const RoundSummary& summary, std::optional<std::int64_t> deadline);

/// Returns "Waiting", "Open" or "Failed".
std::string_view to_string(Phase phase);

}  // namespace konductor::barrier
