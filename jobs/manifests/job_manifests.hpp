#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"

#include <span>
#include <string>

namespace konductor::jobs {

enum class JobManifests {
  role,        // its role, and a policy for each type
  workloads,   // a role and a policy for each optional type, to install on top of `role`
  suspension,  // the policies that suspend new objects of each type
  velero       // the rules by which Velero restores Jobs suspended
};

/// `types` is from jobs::enabled_types().
std::string job_manifests(std::span<const core::KindDeclaration> kinds, JobManifests which,
                          std::span<const WorkloadType> types);

}  // namespace konductor::jobs
