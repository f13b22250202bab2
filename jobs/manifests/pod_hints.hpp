#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns a hint and its bindings. The hint warns about a Pod or Pod template that would not wait as its author
/// intends, and is installed even without `konductor pods`.
std::vector<nlohmann::json> pod_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
