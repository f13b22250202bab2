#pragma once

#include "core/model/kind.hpp"

#include <string>

namespace konductor::core {

/// Checks the four schema fragments of a kind. Each is JSON with only `properties` and `required`. Every property has a
/// type and a description, and none is the host's own. Fields that other declarations name (claim fields, the scale,
/// the participant, the wait) must exist in the composed schema. Returns the first fault, or an empty text.
std::string why_not_valid_schemas(const KindDeclaration& kind);

}  // namespace konductor::core
