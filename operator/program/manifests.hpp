#pragma once

#include "core/manifests/guards.hpp"
#include "core/model/kind.hpp"

#include <span>
#include <string>

namespace konductor::engine {

/// Returns the output of `konductor manifests`, for `kubectl apply -f -`: the CRDs and roles of exactly these kinds, as
/// YAML documents. Kinds are sorted by name, and each primitive comes before its claim. Then come the roles, and
/// the admission policy that every installation has.
std::string manifests(std::span<const core::KindDeclaration> kinds);

/// Returns the output of `konductor manifests --guards LEVEL`: the guards of these kinds, as YAML documents.
std::string guard_manifests(std::span<const core::KindDeclaration> kinds, core::GuardLevel level);

}  // namespace konductor::engine
