#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

/// The schemas of the fields that let a claim use a primitive of another namespace.
namespace konductor::core {

nlohmann::json namespace_field(const KindDeclaration& kind);           // spec.namespace of a claim
nlohmann::json allowed_namespaces_field(const KindDeclaration& kind);  // spec.allowedNamespaces of a primitive

}  // namespace konductor::core
