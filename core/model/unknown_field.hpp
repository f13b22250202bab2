#pragma once

#include "core/model/plugin_origin.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>

/// A CRD may be newer than the loaded plugin, during an upgrade and after a rollback. The plugin would then ignore what
/// people have written into the new fields.
namespace konductor::core {

/// The reason of a primitive's condition Ready, and of the claims that are not granted because of such a field.
inline constexpr const char* unknown_field = "UnknownField";

/// The OpenAPI schemas of the `spec` of one type.
struct SpecSchemas {
  std::shared_ptr<const nlohmann::json> known;   // by this program and its plugin; null: there is no such type
  std::shared_ptr<const nlohmann::json> served;  // by the cluster's CRD
  PluginOrigin served_by;
};

struct KindSchemas {
  SpecSchemas primitive;
  SpecSchemas claim;
};

/// When the CRD was read. If it lacks a field of the object, either it is out of date, or the API server drops this
/// field by now.
enum class CrdRead { before_object, after_object };

/// Returns the first part of `spec` that the known schema lacks: a field ("spec.a.b") or a value of an enum
/// ("spec.a: \"B\""). Empty if there is none. A new field does not count while it has the CRD's default.
[[nodiscard]] std::string first_unknown(const nlohmann::json& spec, const SpecSchemas& schemas, CrdRead read);

/// Returns the end of a message, after the object's name: what it uses, both versions, and what to do.
[[nodiscard]] std::string uses_unknown(const std::string& field, const KindDeclaration& kind, const PluginOrigin& crd);

}  // namespace konductor::core
