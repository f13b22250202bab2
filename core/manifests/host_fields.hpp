#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

/// The OpenAPI properties that the host adds to the two CRDs of every kind. A plugin must not use their names, except
/// for fields that are newer than the first ABI: there the plugin's field wins.
namespace konductor::core {

/// Call this first. Sets kind.own_X for each field X that the plugin declares itself, and the enums of claim_fields.
void note_own_fields(KindDeclaration& kind);

nlohmann::json primitive_rules(const KindDeclaration& kind);  // the CEL rules at the root of a primitive
nlohmann::json primitive_spec_properties(const KindDeclaration& kind);
nlohmann::json primitive_status_properties(const KindDeclaration& kind);
nlohmann::json claim_spec_properties(const KindDeclaration& kind);
nlohmann::json claim_status_properties(const KindDeclaration& kind);

}  // namespace konductor::core
