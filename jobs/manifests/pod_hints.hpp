#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns an admission policy and its bindings. The policy warns about a Pod or Pod template that would not wait as
/// its author intends. It refuses nothing, and is installed even without `konductor pods`.
std::vector<nlohmann::json> pod_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
