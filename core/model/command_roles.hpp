#pragma once

#include "core/model/kind.hpp"

/// These functions derive the purpose of a command from its declaration.
namespace konductor::core {

/// Returns the kind's first command with this action, or null.
[[nodiscard]] const CommandDeclaration* command_for(const KindDeclaration& kind, Action action);
/// Returns whether the command's claim is an instruction to the primitive, and requests no units. This holds for an
/// additional `acquire` command of a kind that consumes units, if the command cannot set the units field.
[[nodiscard]] bool asks_for_no_units(const KindDeclaration& kind, const CommandDeclaration& command);
/// For a command with asks_for_no_units(): returns the flag that reports spent units, or null. This flag has the name
/// of the units field, but writes to a field of its own.
[[nodiscard]] const FlagDeclaration* spent_units_flag(const KindDeclaration& kind, const CommandDeclaration& command);

}  // namespace konductor::core
