#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>

namespace konductor::jobs {

/// Returns Velero's resource modifiers that hold each restored object of these types, if it has a label that makes it
/// wait. A restored object has a new UID, so no claim of its former run is its own.
nlohmann::json restore_rules(std::span<const core::KindDeclaration> kinds, std::span<const WorkloadType> types);

}  // namespace konductor::jobs
