#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

/// The fields that the host owns in the two resources of every kind, as OpenAPI properties. A plugin's fields are added
/// beside them, and must have other names. Only fields that came with minor 1 may collide; then the plugin's field
/// counts.
namespace konductor::core {

/// Sets own_priority and similar members by the plugin's schemas. Call this before the functions below.
void note_own_fields(KindDeclaration& kind);

/// Returns the CEL rules at the root of a primitive.
nlohmann::json primitive_rules(const KindDeclaration& kind);
nlohmann::json primitive_spec_properties(const KindDeclaration& kind);
nlohmann::json primitive_status_properties(const KindDeclaration& kind);
nlohmann::json claim_spec_properties(const KindDeclaration& kind);
nlohmann::json claim_status_properties(const KindDeclaration& kind);

}  // namespace konductor::core
