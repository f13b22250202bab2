#pragma once

#include "core/model/kind.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns why the first words are not a command, and perhaps which one was meant. Empty if they are a command.
[[nodiscard]] std::string unknown_word(std::span<const std::string> args, std::span<const core::KindDeclaration> kinds);

}  // namespace konductor::kondctl
