#pragma once

#include "core/model/kind.hpp"

/// These functions derive the purpose of a command from its declaration.
namespace konductor::core {

/// Returns the kind's first command with this action, or null.
[[nodiscard]] const CommandDeclaration* command_for(const KindDeclaration& kind, Action action);
/// Returns whether the command's claim asks the primitive to do something, and not for units. That is a further
/// command to acquire, of a kind that consumes units, which cannot say how many.
[[nodiscard]] bool asks_for_no_units(const KindDeclaration& kind, const CommandDeclaration& command);
/// Returns the flag by which such a command reports spent units, or null. It has the name of the units field, but
/// writes to a field of its own.
[[nodiscard]] const FlagDeclaration* spent_units_flag(const KindDeclaration& kind, const CommandDeclaration& command);

}  // namespace konductor::core
