#pragma once

#include "core/model/kind.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns the error for an unknown kind or verb, with a suggestion if there is one. Empty if the command exists.
[[nodiscard]] std::string unknown_command_error(std::span<const std::string> args,
                                                std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::kondctl
