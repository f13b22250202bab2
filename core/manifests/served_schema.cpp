// The part of crd.hpp that compares a CRD in the cluster (`served`) with the one that this program would generate. The
// two can differ during an upgrade and after a rollback. An older CRD may lack a field, which the API server would then
// prune, or a rule. A newer CRD may have a field that this program would ignore.
#include "core/manifests/claim_rules.hpp"
#include "core/manifests/crd.hpp"
#include "core/model/apply_manifests.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <cstdint>
#include <fmt/format.h>
#include <string>

namespace konductor::core {
namespace {

using nlohmann::json;

/// Returns the CRD's schema for the API version that this program uses, or null if the CRD does not serve that version.
const json* served_schema_of(const json& crd) {
  try {
    for (const auto& version : crd.at("spec").at("versions")) {
      const bool is_our_version = version.at("name") == api_version && version.value("served", false);
      if (is_our_version) return &version.at("schema").at("openAPIV3Schema");
    }
  } catch (const json::exception&) {
    return nullptr;  // not a CRD
  }
  return nullptr;
}

/// Returns the path of the first field of `wanted` that `served` would prune or has with another type, if any.
std::optional<std::string> find_lost_field(const json& served, const json& wanted, const std::string& path) {
  if (served.value("type", "") != wanted.value("type", "")) return path;
  const auto keeps_all_fields = [](const json& schema) {
    return schema.value("x-kubernetes-preserve-unknown-fields", false);
  };
  if (keeps_all_fields(served)) return std::nullopt;
  if (keeps_all_fields(wanted)) return path;
  if (wanted.contains("items")) {
    if (!served.contains("items")) return path;
    return find_lost_field(served["items"], wanted["items"], path + "[]");
  }
  const json properties = wanted.value("properties", json::object());
  for (const auto& [name, schema] : properties.items()) {
    auto field = path + "." + name;
    if (!served.contains("properties") || !served["properties"].contains(name)) return field;
    if (auto lost = find_lost_field(served["properties"][name], schema, field)) return lost;
  }
  return std::nullopt;
}

std::string name_of(const KindDeclaration& kind, ResourceRole role) {
  return crd_name(role == ResourceRole::claim ? kind.claim : kind.names, kind.group);
}

json generated_crd(const KindDeclaration& kind, ResourceRole role) {
  return role == ResourceRole::claim ? claim_crd(kind) : primitive_crd(kind);
}

/// Returns the oldest CRD that the kind works with. Before ABI minor 5, CRDs lacked retryAfterSeconds and remainder. So
/// these fields are required only if the plugin needs that minor.
json minimal_crd(KindDeclaration kind, ResourceRole role) {
  constexpr std::uint32_t minor_of_amounts = 5;
  if (kind.min_host_minor < minor_of_amounts) kind.own_amounts = true;  // leaves both fields out
  return generated_crd(kind, role);
}

}  // namespace

std::optional<std::string> find_crd_defect(const json& served, const KindDeclaration& kind, ResourceRole role) {
  const auto name = name_of(kind, role);
  const auto* schema = served_schema_of(served);
  if (schema == nullptr) return fmt::format("{} does not serve version {}", name, api_version);
  const auto crd = minimal_crd(kind, role);
  const auto& wanted = *served_schema_of(crd);  // a generated CRD always has this version
  try {
    for (const char* part : {"spec", "status"}) {
      const json served_part = schema->at("properties").value(part, json::object());
      if (const auto lost = find_lost_field(served_part, wanted["properties"][part], part))
        return fmt::format("{} in the cluster lacks the field {}", name, *lost);
    }
    if (role != ResourceRole::claim) return std::nullopt;
    // Without these rules, users could edit what was granted.
    if (const auto lost = find_missing_rule(*schema, claim_rules(kind, wanted["properties"]["spec"])))
      return fmt::format("{} in the cluster lacks the rule \"{}\"", name, *lost);
  } catch (const json::exception&) {
    return name + " in the cluster has no readable schema";
  }
  return std::nullopt;
}

std::optional<std::string> find_reason_not_to_serve(const json& served, const KindDeclaration& kind,
                                                    ResourceRole role) {
  const auto defect = find_crd_defect(served, kind, role);
  if (!defect) return std::nullopt;
  return fmt::format("{}; run {}", *defect, apply_manifests);
}

SpecSchemas spec_schemas(const json& served, const KindDeclaration& kind, ResourceRole role) {
  const auto spec_of = [](const json& crd) {
    const json* schema = served_schema_of(crd);
    const json* spec = schema == nullptr ? nullptr : kube::find_path(*schema, "properties.spec");
    return spec == nullptr ? nullptr : std::make_shared<const json>(*spec);
  };
  return {spec_of(generated_crd(kind, role)), spec_of(served), origin_of(served)};
}

std::optional<std::string> find_newer_crd_warning(const json& served, const KindDeclaration& kind, ResourceRole role) {
  const auto schemas = spec_schemas(served, kind, role);
  if (!schemas.served) return std::nullopt;
  try {
    // The schemas are swapped here, to find a field that the cluster has and that this program lacks.
    const auto field = find_lost_field(*schemas.known, *schemas.served, "spec");
    if (!field) return std::nullopt;
    return fmt::format(
        "{} in the cluster has {}, which this operator does not know. Objects that use it grant nothing: see `kondctl "
        "version`",
        name_of(kind, role), *field);
  } catch (const json::exception&) {
    return std::nullopt;
  }
}

}  // namespace konductor::core
