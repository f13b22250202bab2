#pragma once

#include "core/manifests/guards.hpp"
#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"
#include "kube/values/error.hpp"

#include <optional>
#include <span>
#include <string>

namespace konductor::engine {

/// Returns the output of `konductor manifests`, for `kubectl apply -f -`: the CRDs and roles of exactly these kinds, as
/// YAML documents. The CRDs come first, then the roles and policies of each plugin, then those that all share.
std::string manifests(std::span<const core::KindDeclaration> kinds);

/// Returns the output of `konductor manifests --guards LEVEL`: the admission policies that protect these kinds' claims.
std::string guard_manifests(std::span<const core::KindDeclaration> kinds, core::GuardLevel level);

/// Returns the output of `konductor manifests --plugin NAME`: all that this plugin needs, and no object that another
/// plugin needs. Without a `level` it has no guards. It is an Error if none of the `loaded` kinds is of this plugin.
Result<std::string> plugin_manifests(const std::string& name, std::span<const core::KindDeclaration> loaded,
                                     std::optional<core::GuardLevel> level, std::span<const jobs::WorkloadType> types);

}  // namespace konductor::engine
