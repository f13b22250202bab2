#include "core/manifests/crd.hpp"

#include "core/manifests/claim_rules.hpp"
#include "core/manifests/host_fields.hpp"
#include "core/model/plugin_origin.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/json_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>
#include <fmt/format.h>
#include <utility>

namespace konductor::core {
namespace {

using nlohmann::json;

json section_schema(const std::string& description, json properties, const std::string& fragment_text,
                    json required = json::array()) {
  const std::string text = fragment_text.empty() ? "{}" : fragment_text;
  if (const auto fragment = kube::parse_object(text, /*max_bytes=*/text.size())) {
    if (fragment->contains("properties")) properties.update((*fragment)["properties"]);
    for (const auto& name : fragment->value("required", json::array())) required.push_back(name);
  }
  json schema = {{"type", "object"}, {"description", description}, {"properties", std::move(properties)}};
  if (!required.empty()) schema["required"] = std::move(required);
  return schema;
}

json plugin_rules(const KindDeclaration& kind, ResourceRole role) {
  json rules = json::array();
  for (const auto& rule : kind.rules) {
    if (rule.role != role) continue;
    rules.push_back({{"rule", rule.rule}, {"message", rule.message}});
    // With optionalOldSelf, Kubernetes evaluates a rule that uses oldSelf also when an object is created.
    if (rule.rule.contains("oldSelf.hasValue()")) rules.back()["optionalOldSelf"] = true;
  }
  return rules;
}

constexpr const char* phase_path = ".status.phase";

/// The column of a primitive's phase shows `notReady` instead, if that is set: the path matches both fields, and the
/// API server prints the first match.
std::string path_of(const ColumnDeclaration& column, const KindDeclaration& kind) {
  const bool is_phase_column = column.role == ResourceRole::primitive && column.json_path == phase_path;
  if (!is_phase_column || kind.own_not_ready) return column.json_path;
  return fmt::format(".status['{}','phase']", not_ready_field);
}

json plugin_columns(const KindDeclaration& kind, ResourceRole role) {
  json columns = json::array();
  for (const auto& column : kind.columns) {
    if (column.role != role) continue;
    json entry = {{"name", column.name}, {"type", column.type}, {"jsonPath", path_of(column, kind)}};
    if (column.priority > 0) entry["priority"] = column.priority;
    if (!column.description.empty()) entry["description"] = column.description;
    columns.push_back(std::move(entry));
  }
  return columns;
}

json column(const std::string& name, const char* type, const std::string& path, const char* description) {
  return {{"name", name}, {"type", type}, {"jsonPath", path}, {"description", description}};
}

/// Returns the scale subresource. status.selector matches no Pods, and exists only because autoscalers require it.
json scale(const ScalePaths& paths) {
  return {{"specReplicasPath", "." + paths.spec},
          {"statusReplicasPath", "." + paths.status},
          {"labelSelectorPath", ".status.selector"}};
}

json age_column() {
  return {{"name", "AGE"}, {"type", "date"}, {"jsonPath", ".metadata.creationTimestamp"}};
}

json root_schema(const std::string& description, json spec, json status, json rules) {
  json schema = {
      {"type", "object"},
      {"description", description},
      {"properties",
       {{"apiVersion", {{"type", "string"}, {"description", "apiVersion is the group and version of this object."}}},
        {"kind", {{"type", "string"}, {"description", "kind is the kind of this object."}}},
        // The API server has its own schema of metadata, and accepts no description here.
        {"metadata", {{"type", "object"}}},
        {"spec", std::move(spec)},
        {"status", std::move(status)}}},
      {"required", {"spec"}}};
  if (!rules.empty()) schema["x-kubernetes-validations"] = std::move(rules);
  return schema;
}

/// `selectable` lists the fields that a field selector may use.
json definition(const KindDeclaration& kind, ResourceRole role, json schema, json columns, json selectable) {
  const Names& names = role == ResourceRole::claim ? kind.claim : kind.names;
  json origin = {{plugin_annotation, kind.plugin_name}, {plugin_version_annotation, kind.plugin_version}};
  if (role == ResourceRole::claim) origin[claims_of_annotation] = crd_name(kind.names, kind.group);
  json crd_names = {{"kind", names.kind},
                    {"listKind", names.kind + "List"},
                    {"plural", names.plural},
                    {"singular", names.singular},
                    {"categories", {"konductor"}}};
  if (!names.short_name.empty()) crd_names["shortNames"] = {names.short_name};
  json version = {{"name", api_version},
                  {"served", true},
                  {"storage", true},
                  {"schema", {{"openAPIV3Schema", std::move(schema)}}},
                  {"subresources", {{"status", json::object()}}},
                  {"additionalPrinterColumns", std::move(columns)}};
  if (!selectable.empty()) version["selectableFields"] = std::move(selectable);
  return {{"apiVersion", "apiextensions.k8s.io/v1"},
          {"kind", "CustomResourceDefinition"},
          {"metadata",
           {{"name", crd_name(names, kind.group)},
            {"annotations", std::move(origin)},
            {"labels", {{"app.kubernetes.io/part-of", "konductor"}}}}},
          {"spec",
           {{"group", kind.group},
            {"scope", "Namespaced"},
            {"names", std::move(crd_names)},
            {"versions", json::array({std::move(version)})}}}};
}

std::string upper(std::string text) {
  for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  return text;
}

/// Generic tools treat an object without a status as ready, so the schema `status` needs a default value. It gets none
/// if the plugin requires fields in it, which the default would lack.
void set_default(json& status, json value) {
  if (!status.contains("required")) status["default"] = std::move(value);
}

json initial_claim_status() {
  json ready = {{"type", "Ready"},
                {"status", "Unknown"},
                {"reason", not_answered_reason},
                {"message", "no operator has answered yet"},
                {"lastTransitionTime", "1970-01-01T00:00:00Z"}};
  return {{"conditions", json::array({std::move(ready)})}};
}

json claim_columns(const KindDeclaration& kind) {
  json columns = plugin_columns(kind, ResourceRole::claim);
  const auto add = [&columns](json entry) {
    const auto same = [&](const json& shown) { return shown["jsonPath"] == entry["jsonPath"]; };
    if (std::ranges::none_of(columns, same)) columns.push_back(std::move(entry));
  };
  const std::string name_of_primitive = "Name of the " + kind.names.kind;
  add(column(upper(kind.names.kind), "string", ".spec." + kind.primitive_field, name_of_primitive.c_str()));
  if (!kind.units_field.empty())
    add(column(upper(kind.units_field), "integer", ".spec." + kind.units_field,
               "Number of units that the claim asks for"));
  add(column("PHASE", "string", phase_path,
             kind.mode == Mode::granted ? "Pending, Granted, or how it ended" : "Denied if the claim was refused"));
  add(column("HOLDER", "string", ".spec.holder", "Name of the holder"));
  if (kind.mode == Mode::granted) add(column("TOKEN", "integer", ".status.token", "Fencing token"));
  columns.push_back(age_column());
  // add() has ensured that a column of the phase exists, which may be the plugin's own.
  const auto phase = std::ranges::find(columns, json(phase_path), [](const json& shown) { return shown["jsonPath"]; });
  columns.insert(phase + 1, column("REASON", "string", R"(.status.conditions[?(@.reason!="Granted")].reason)",
                                   "Reason why the claim waits, is asked to leave, or has ended"));
  // This column is last, because scripts count from the left. `kubectl get -A` already has a column NAMESPACE.
  if (kind.offers_namespaces()) {
    const std::string description = fmt::format("Namespace of the {}, if the claim names one", kind.names.kind);
    add(column(upper(kind.names.kind) + "-NS", "string", ".spec.namespace", description.c_str()));
  }
  return columns;
}

}  // namespace

std::string crd_name(const Names& names, const std::string& group) {
  return names.plural + "." + group;
}

json primitive_crd(const KindDeclaration& kind) {
  auto spec = section_schema(fmt::format("spec is the desired state of this {}.", kind.names.kind),
                             primitive_spec_properties(kind), kind.spec_schema);
  auto status =
      section_schema(fmt::format("status is the observed state of this {}. The operator writes it.", kind.names.kind),
                     primitive_status_properties(kind), kind.status_schema);
  set_default(status, {{"observedGeneration", -1}});  // no operator has seen the object yet
  auto columns = plugin_columns(kind, ResourceRole::primitive);
  columns.push_back(age_column());
  json rules = primitive_rules(kind);
  for (auto& rule : plugin_rules(kind, ResourceRole::primitive)) rules.push_back(std::move(rule));
  auto schema = root_schema(kind.description, std::move(spec), std::move(status), std::move(rules));
  auto crd =
      definition(kind, ResourceRole::primitive, std::move(schema), std::move(columns), /*selectable=*/json::array());
  if (kind.scales()) crd["spec"]["versions"][0]["subresources"]["scale"] = scale(kind.scale);
  return crd;
}

json claim_crd(const KindDeclaration& kind) {
  auto spec = section_schema("spec says what the claim asks for.", claim_spec_properties(kind), kind.claim_spec_schema,
                             json::array({kind.primitive_field}));
  auto status = section_schema("status is the state of the claim. The operator writes it.",
                               claim_status_properties(kind), kind.claim_status_schema);
  // Only claims that are granted have the condition Ready, which this default contains.
  if (kind.mode == Mode::granted) set_default(status, initial_claim_status());
  const auto rules = claim_rules(kind, spec);
  auto schema =
      root_schema(kind.claim_description, std::move(spec), std::move(status), plugin_rules(kind, ResourceRole::claim));
  add_rules_to_schema(schema, rules);
  json selectable = json::array({{{"jsonPath", ".spec." + kind.primitive_field}}, {{"jsonPath", ".status.phase"}}});
  // A client can select by the key to find its holder. A kind that consumes its units has no holders.
  if (!kind.identity_field.empty() && kind.identity_field != kind.primitive_field && !kind.consumes())
    selectable.push_back(json::object({{"jsonPath", ".spec." + kind.identity_field}}));
  return definition(kind, ResourceRole::claim, std::move(schema), claim_columns(kind), selectable);
}

std::vector<KindDeclaration> sorted_by_name(std::span<const KindDeclaration> unsorted) {
  std::vector<KindDeclaration> kinds(unsorted.begin(), unsorted.end());
  std::ranges::sort(kinds, {}, [](const auto& kind) { return std::pair(kind.names.kind, kind.group); });
  return kinds;
}

}  // namespace konductor::core
