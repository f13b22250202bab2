#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

/// The OpenAPI properties that the host adds to the two CRDs of every kind. A plugin's own fields must have other
/// names. The exception is the fields added since ABI minor 1: there the plugin's field wins.
namespace konductor::core {

/// Sets the kind's own_* flags and the choices of its claim fields from the plugin's schemas. Call this first.
void note_own_fields(KindDeclaration& kind);

/// Returns the CEL rules at the root of a primitive.
nlohmann::json primitive_rules(const KindDeclaration& kind);
nlohmann::json primitive_spec_properties(const KindDeclaration& kind);
nlohmann::json primitive_status_properties(const KindDeclaration& kind);
nlohmann::json claim_spec_properties(const KindDeclaration& kind);
nlohmann::json claim_status_properties(const KindDeclaration& kind);

}  // namespace konductor::core
