#pragma once

#include "core/model/kind.hpp"
#include "core/model/unknown_field.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

namespace konductor::core {

/// Make the CustomResourceDefinitions of a kind. The plugin declares its own fields. The host adds the ledger, the
/// conditions, the common fields of claims, and the rules that fields do not change and ends are final. `kind` must
/// have passed why_not_valid().
nlohmann::json primitive_crd(const KindDeclaration& kind);
/// The kind must have claims.
nlohmann::json claim_crd(const KindDeclaration& kind);

/// Returns a name such as "widgets.sync.konductor.io".
std::string crd_name(const Names& names, const std::string& group);

/// Returns why the served CRD would lose something that we must store, or an empty text. The API server drops fields
/// that its schema lacks, and without the ledger a limit could be exceeded. `place` says which of the kind's two CRDs
/// it is.
std::string crd_defect(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole place);
/// Like crd_defect(), but the message ends with the fix.
std::string why_not_served(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole place);

/// Returns the sentence for a served CRD that is newer than this version: it names the first field that users can set
/// and that we do not know, and says what to do. Empty if there is none.
std::string what_is_newer(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole place);

/// Returns the schemas by which first_unknown() judges the objects of a served CRD.
SpecSchemas spec_schemas(const nlohmann::json& served, const KindDeclaration& kind, ResourceRole place);

/// Manifests list kinds in this order. So they do not depend on the order in which the plugins were loaded.
std::vector<KindDeclaration> sorted_by_name(std::span<const KindDeclaration> given);

}  // namespace konductor::core
