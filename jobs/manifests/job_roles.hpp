#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>

namespace konductor::jobs {

/// Returns the ClusterRole konductor-jobs, which has the rules of jobs_base_role() and of each jobs_role().
nlohmann::json shared_jobs_role();

/// Returns the ClusterRole that `konductor jobs` needs for these types, whatever its plugins are.
nlohmann::json jobs_base_role(std::span<const WorkloadType> types);

/// Returns the ClusterRole that `konductor jobs` also needs for these kinds.
nlohmann::json jobs_role(std::span<const core::KindDeclaration> kinds);

/// Returns the ClusterRole for one optional type, so that each type can be turned on separately. It aggregates into
/// konductor-jobs-workloads, which manifests/jobs and the Helm chart bind.
nlohmann::json workload_role(const WorkloadType& type);

inline constexpr const char* jobs_installed_name = "konductor-jobs-installed";
/// Returns the parameter of the hints, a role that shows what is installed. It is bound to nobody, and aggregates
/// konductor-jobs, each workload_role(), and konductor-pods-base.
nlohmann::json jobs_installed_role();

}  // namespace konductor::jobs
