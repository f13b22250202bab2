#pragma once

#include "manifests/guards.hpp"
#include "model/kind.hpp"

#include <span>
#include <string>

namespace konductor::host {

/// Returns the output of `konductor manifests`, for `kubectl apply -f -`: the CRDs and roles of exactly these kinds, as
/// YAML documents. Kinds are sorted by name, and each primitive comes before its claim. Then come the roles, and
/// the admission policy that every installation has.
std::string manifests(std::span<const runtime::KindDeclaration> kinds);

/// Returns the output of `konductor manifests --guards LEVEL`: the guards of these kinds, as YAML documents.
std::string guard_manifests(std::span<const runtime::KindDeclaration> kinds, GuardLevel level);

/// The two sets of manifests for `konductor jobs`. `role` has its role and the policy that checks Jobs. `suspension`
/// has the policies that suspend new Jobs.
enum class JobManifests { role, suspension };

/// Returns the output of `konductor manifests --jobs WHICH` as YAML documents.
std::string job_manifests(std::span<const runtime::KindDeclaration> kinds, JobManifests which);

}  // namespace konductor::host
