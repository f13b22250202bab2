#pragma once

#include "core/model/kind.hpp"

#include <span>
#include <string>
#include <string_view>

namespace konductor::core {

/// Returns why a kind cannot be served, or an empty text. It names the member and the fault: "claim_fields[1].path:
/// ...". It checks names, schemas, paths, rules, columns and commands, and that nothing collides with the host's own.
std::string why_not_valid(const KindDeclaration& kind);

/// Returns a sentence with the first name that two resources of one API group would share, or an empty text. The API
/// server would serve only one of them.
std::string why_names_collide(std::span<const KindDeclaration> kinds, const KindDeclaration& added);

/// Returns whether `kondctl` itself gives commands with this action a flag of this name (without dashes).
bool is_host_flag(Action action, std::string_view name);

}  // namespace konductor::core
