#pragma once

#include "barrier/types.hpp"

#include <optional>
#include <string>
#include <string_view>

/// Only this file knows the JSON of a Barrier.
namespace konductor::barrier {

/// Returns nothing if the JSON is not a spec that can be served.
std::optional<Spec> parse_spec(std::string_view json);

/// Returns nothing if to_json() could not have written this JSON.
std::optional<State> parse_state(std::string_view json);

/// Takes the JSON of the state. The roster is empty if none is stored.
Roster parse_roster(std::string_view json);

std::string to_json(const State& state, const Roster& roster = {});
/// Returns the status that people see.
std::string status_json(const State& state, const RoundSummary& summary, std::optional<std::int64_t> deadline);

/// Returns "Waiting", "Open" or "Failed".
std::string_view to_string(Phase phase);

}  // namespace konductor::barrier
