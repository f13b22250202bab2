#pragma once

#include "core/model/kind.hpp"
#include "core/model/unknown_field.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

namespace konductor::core {

/// These two build a kind's CustomResourceDefinitions. To the plugin's own fields the host adds the ledger, the
/// conditions, the common fields of claims, and claim_rules(). `kind` must have passed why_not_valid().
nlohmann::json primitive_crd(const KindDeclaration& kind);
/// The kind must have claims.
nlohmann::json claim_crd(const KindDeclaration& kind);

/// Returns a name such as "widgets.sync.konductor.io".
std::string crd_name(const Names& names, const std::string& group);

/// Checks a CRD of the cluster (`served`). Returns an error message if it lacks a field or a rule that we rely on, or
/// else "". The API server prunes unknown fields, and without the ledger a limit could be exceeded.
std::string crd_defect(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole role);
/// Like crd_defect(), but the message ends with the fix.
std::string why_not_served(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole role);

/// Returns a warning if the cluster's CRD has a spec field that this version does not know, or else an empty string.
std::string what_is_newer(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole role);

/// Returns the schemas that first_unknown() needs for the objects of the cluster's CRD.
SpecSchemas spec_schemas(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole role);

/// Manifests list kinds in this order. So they do not depend on the order in which the plugins were loaded.
std::vector<KindDeclaration> sorted_by_name(std::span<const KindDeclaration> given);

}  // namespace konductor::core
