#pragma once

#include "core/model/kind.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns an example of this command, made from the kind's declarations.
[[nodiscard]] std::string example(const core::KindDeclaration& kind, const core::CommandDeclaration& command);

}  // namespace konductor::kondctl
