#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>

namespace konductor::jobs {

/// Returns the ClusterRole konductor-jobs, which has the rules of jobs_base_role() and of each jobs_role().
nlohmann::json shared_jobs_role();

/// Returns exactly what `konductor jobs` needs for these types, whatever its plugins are.
nlohmann::json jobs_base_role(std::span<const WorkloadType> types);

/// Returns exactly what `konductor jobs` needs in addition for these kinds.
nlohmann::json jobs_role(std::span<const core::KindDeclaration> kinds);

/// Returns a ClusterRole with what konductor-jobs needs in addition for this type. It adds to konductor-jobs-workloads,
/// which manifests/jobs and the Helm chart bind. So an installation can turn on each type by itself.
nlohmann::json workload_role(const WorkloadType& type);

inline constexpr const char* jobs_installed_name = "konductor-jobs-installed";
/// Returns a role that is bound to nobody, and has the rules of konductor-jobs and of each workload_role() that exists.
/// It also shows the right of `konductor pods` to patch Pods.
/// An admission policy cannot ask whether an object is absent, but it can read this one.
nlohmann::json jobs_installed_role();

}  // namespace konductor::jobs
