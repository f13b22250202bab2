#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns an admission policy and its binding. The policy warns about a workload that would not wait as its author
/// intends. It refuses nothing, and is installed even without `konductor jobs`.
std::vector<nlohmann::json> job_hints(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
