#pragma once

#include "core/model/plan.hpp"

#include <string>

namespace konductor::core {

/// Validates a plugin's request to observe objects. Returns a message for the user who wrote the values, or an empty
/// string if the request is valid.
std::string why_malformed(const Dependency& need);

}  // namespace konductor::core
