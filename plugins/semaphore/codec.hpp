#pragma once

#include "semaphore/types.hpp"

#include <optional>
#include <string>
#include <string_view>

/// Converts the spec and status of a Semaphore from and to JSON.
namespace konductor::semaphore {

/// Returns nothing if the JSON is not a valid spec.
std::optional<Spec> parse_spec(std::string_view json);

/// Returns "Ready", "Paused" or "Draining".
std::string_view to_string(Phase phase);

std::string to_json(const Status& status);

}  // namespace konductor::semaphore
