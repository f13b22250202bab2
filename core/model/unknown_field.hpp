#pragma once

#include "core/model/plugin_origin.hpp"
#include "core/model/reasons.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>

/// Finds spec fields that the loaded plugin does not know, and would silently ignore. A CRD can be newer than the
/// plugin during an upgrade and after a rollback.
namespace konductor::core {

/// The OpenAPI schemas of the `spec` of one type.
struct SpecSchemas {
  std::shared_ptr<const nlohmann::json> known;   // the schema of this program and its plugin; null: no such CRD
  std::shared_ptr<const nlohmann::json> served;  // the schema of the cluster's CRD
  PluginOrigin served_by;
};

struct KindSchemas {
  SpecSchemas primitive;
  SpecSchemas claim;
};

/// Says whether the CRD was read before or after the object. That matters if the object has a field that the CRD lacks.
/// A CRD that was read before the object may be out of date, so the field counts as unknown. A CRD that was read after
/// the object is current, so the API server prunes the field, and the field does not count.
enum class CrdRead { before_object, after_object };

/// Returns the first part of `spec` that the known schema lacks: a field ("spec.a.b") or a value of an enum
/// ("spec.a: \"B\""). Empty if there is none. A new field does not count while it has the CRD's default.
[[nodiscard]] std::string first_unknown(const nlohmann::json& spec, const SpecSchemas& schemas, CrdRead read);

/// Fills in the defaults of `schema` at every depth, as the API server does. `schema` may be null.
[[nodiscard]] nlohmann::json with_defaults(nlohmann::json value, const nlohmann::json* schema);

/// Returns a message without its subject: the field that the object uses, both plugin versions, and the fix.
[[nodiscard]] std::string uses_unknown(const std::string& field, const KindDeclaration& kind, const PluginOrigin& crd);

}  // namespace konductor::core
