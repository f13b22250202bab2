#pragma once

#include "tests/sim/needs/cast.hpp"

#include <string>
#include <vector>

namespace konductor::sim::needs {

/// Returns the promises to users that a world has broken, once it is over.
[[nodiscard]] std::vector<std::string> broken_promises(const Cast& cast);

}  // namespace konductor::sim::needs
