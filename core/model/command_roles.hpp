#pragma once

#include "core/model/kind.hpp"

namespace konductor::core {

/// Returns the kind's first command with this action, or null.
[[nodiscard]] const CommandDeclaration* command_for(const KindDeclaration& kind, Action action);
/// Returns whether the command's claim only tells the primitive something, such as how many units were spent. That is
/// so for each `acquire` command but the first of a kind that uses units up, if the command cannot set the units field.
[[nodiscard]] bool asks_for_no_units(const KindDeclaration& kind, const CommandDeclaration& command);
/// For a command with asks_for_no_units(): returns the flag that reports spent units, or null. This flag has the name
/// of the units field, but writes to a field of its own.
[[nodiscard]] const FlagDeclaration* spent_units_flag(const KindDeclaration& kind, const CommandDeclaration& command);

}  // namespace konductor::core
