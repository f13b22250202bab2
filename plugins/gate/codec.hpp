#pragma once

#include "gate/decide.hpp"
#include "gate/types.hpp"

#include <optional>

/// Only this file knows the JSON of a Gate.
namespace konductor::gate {

/// Spec::error says what is wrong with the whole spec, Condition::error what is wrong with one condition.
Spec parse_spec(std::string_view json);

/// Returns nothing if to_json() could not have written this JSON.
std::optional<State> parse_state(std::string_view json);

std::string to_json(const State& state);
/// Returns a condition as status.results has it.
std::string shown_text(const Condition& condition);
/// Returns the status that people see.
std::string status_json(const Spec& spec, const Decision& decision);

}  // namespace konductor::gate
