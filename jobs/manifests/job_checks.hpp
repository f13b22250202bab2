#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::jobs {

/// Returns an admission policy and its binding, which are installed even without `konductor jobs`. The policy refuses a
/// CronJob or a workload of a built-in type that names a limit and would ignore it, or has an invalid annotation.
std::vector<nlohmann::json> job_checks(std::span<const core::KindDeclaration> kinds);

/// Returns job_checks() for the objects with an annotation of one plugin. `kinds` are all kinds of that plugin.
std::vector<nlohmann::json> plugin_job_checks(std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::jobs
