#pragma once

#include "lease/types.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace konductor::lease {

std::optional<Spec> parse_spec(std::string_view json);  // nothing if the spec is invalid

std::optional<State> parse_state(std::string_view json);  // nothing if to_json() could not have written this
std::string to_json(const State& state);

std::string_view to_string(Phase phase);
std::string to_json(const Status& status);

}  // namespace konductor::lease
