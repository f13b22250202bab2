#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns an admission policy and its binding, which are installed even without `konductor jobs`. The policy refuses a
/// CronJob or a workload of a built-in type that names a limit and would ignore it, or has an invalid annotation.
std::vector<nlohmann::json> job_checks(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
