#pragma once

#include "tests/sim/needs/cast.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace konductor::sim::needs {

/// The programs know the API server's time only by the whole seconds of its Date header.
inline constexpr Duration clock_error = std::chrono::milliseconds{1100};

/// Adds the promises about claims and their grants that one object has broken, once the world is over. With faults the
/// operator's view can be of any age, so it is not judged whether a claim waits too long or is passed over.
void judge_grants(const Object& object, bool has_faults, std::vector<std::string>& broken);

}  // namespace konductor::sim::needs
