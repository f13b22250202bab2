#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

/// The schemas of the fields that let a claim use a primitive of another namespace.
namespace konductor::core {

/// Returns the schema of spec.namespace of a claim.
nlohmann::json namespace_field(const KindDeclaration& kind);
/// Returns the schema of spec.allowedNamespaces of a primitive.
nlohmann::json allowed_namespaces_field(const KindDeclaration& kind);

}  // namespace konductor::core
