#pragma once

#include "core/model/kind.hpp"

#include <string>

namespace konductor::core {

/// Validates a kind's four schema fragments: spec and status, of the primitive and of the claim. Each is JSON with only
/// `properties` and `required`. Every property has a type and a description, and is not one of the host's. Fields that
/// other declarations name must exist in the composed schema. Returns the first error, or an empty string.
std::string why_not_valid_schemas(const KindDeclaration& kind);

}  // namespace konductor::core
