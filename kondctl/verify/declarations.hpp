#pragma once

#include "core/model/kind.hpp"

#include <string>
#include <vector>

namespace konductor::kondctl::verify {

/// Returns a message for each mistake that the loader does not catch: a flag, fixed value, column or claim field whose
/// path is not in the schema or has another type, and a kind that is named like a kondctl command.
[[nodiscard]] std::vector<std::string> check_declarations(const core::KindDeclaration& kind);

}  // namespace konductor::kondctl::verify
