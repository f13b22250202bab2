#pragma once

#include "core/model/plan.hpp"

#include <string>

namespace konductor::core {

/// Returns why no object can answer this need, or an empty text. It is for the person who wrote the values in it.
std::string why_malformed(const Dependency& need);

}  // namespace konductor::core
