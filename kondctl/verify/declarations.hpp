#pragma once

#include "core/model/kind.hpp"

#include <string>
#include <vector>

namespace konductor::kondctl::verify {

/// Returns a sentence for each mistake in a kind's tables that a host accepts: a flag, fixed value, column or claim
/// field that names no field of the schema or has another type, and a name that is a command of kondctl.
[[nodiscard]] std::vector<std::string> check_declarations(const core::KindDeclaration& kind);

}  // namespace konductor::kondctl::verify
