#pragma once

#include "core/model/kind.hpp"

#include <span>
#include <string>
#include <string_view>

namespace konductor::core {

/// Validates a kind's names, schemas, paths, rules, columns and commands, and checks that none collides with the host's
/// own. Returns the first error, such as "claim_fields[1].path: ...", or an empty string.
std::string why_not_valid(const KindDeclaration& kind);

/// Returns an error if two resources of one API group would share a name, which the API server refuses. Else empty.
std::string why_names_collide(std::span<const KindDeclaration> kinds, const KindDeclaration& added);

/// Returns whether kondctl itself adds a flag of this name (without dashes) to commands with this action.
bool is_host_flag(Action action, std::string_view name);

}  // namespace konductor::core
