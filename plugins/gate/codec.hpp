#pragma once

#include "gate/decide.hpp"
#include "gate/types.hpp"

#include <optional>

namespace konductor::gate {

/// Never fails. Spec::error reports an invalid spec, and Condition::error an invalid condition.
Spec parse_spec(std::string_view json);

std::optional<State> parse_state(std::string_view json);  // nothing if to_json() could not have written this

std::string to_json(const State& state);
std::string shown_text(const Condition& condition);  // returns the condition's text as it appears in status.results
std::string status_json(const Spec& spec, const Decision& decision);

}  // namespace konductor::gate
