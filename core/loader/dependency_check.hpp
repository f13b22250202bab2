#pragma once

#include "core/model/plan.hpp"

#include <string>

namespace konductor::core {

/// Validates a plugin's request to observe objects. Returns a message for the user, or an empty string if it is valid.
std::string why_malformed(const Dependency& dependency);

}  // namespace konductor::core
