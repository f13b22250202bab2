#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns a hint and its binding. The hint warns about a workload that would not wait as its author intends, and is
/// installed even without `konductor jobs`.
std::vector<nlohmann::json> job_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
