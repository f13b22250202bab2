#pragma once

#include "lease/types.hpp"

#include <optional>
#include <string>
#include <string_view>

/// Converts the spec, state and status of a Lease from and to JSON.
namespace konductor::lease {

/// Returns nothing if the JSON is not a valid spec.
std::optional<Spec> parse_spec(std::string_view json);

/// Returns nothing if to_json() could not have written this JSON.
std::optional<State> parse_state(std::string_view json);
std::string to_json(const State& state);

/// Returns "Available", "Held" or "Revoking".
std::string_view to_string(Phase phase);
std::string to_json(const Status& status);

}  // namespace konductor::lease
