#pragma once

#include "core/model/kind.hpp"
#include "core/model/unknown_field.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace konductor::core {

/// Builds the CRD of a kind's primitives, from the plugin's fields and the host's. `kind` must have passed
/// check_kind_declaration().
nlohmann::json primitive_crd(const KindDeclaration& kind);
/// The same for its claims, with the rules of claim_rules(). The kind must have claims.
nlohmann::json claim_crd(const KindDeclaration& kind);

/// Returns a name such as "widgets.sync.konductor.io".
std::string crd_name(const Names& names, const std::string& group);

/// Checks a CRD of the cluster (`served`). Returns an error message if it lacks a field or a rule that we rely on.
/// The API server prunes unknown fields, and without the ledger a limit could be exceeded.
[[nodiscard]] std::optional<std::string> find_crd_defect(const nlohmann::json& served, const KindDeclaration& kind,
                                                         ResourceRole role);
/// Returns the message of find_crd_defect(), followed by the fix.
[[nodiscard]] std::optional<std::string> find_reason_not_to_serve(const nlohmann::json& served,
                                                                  const KindDeclaration& kind, ResourceRole role);

/// Returns a warning if the cluster's CRD has a spec field that this version does not know.
[[nodiscard]] std::optional<std::string> find_newer_crd_warning(const nlohmann::json& served,
                                                                const KindDeclaration& kind, ResourceRole role);

/// Returns the schemas that first_unknown() needs for the objects of the cluster's CRD.
SpecSchemas spec_schemas(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole role);

/// Manifests list kinds in this order. So they do not depend on the order in which the plugins were loaded.
std::vector<KindDeclaration> sorted_by_name(std::span<const KindDeclaration> unsorted);

}  // namespace konductor::core
