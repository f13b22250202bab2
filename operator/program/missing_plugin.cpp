#include "operator/program/missing_plugin.hpp"

#include "core/model/primitive_status.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstdint>
#include <fmt/format.h>
#include <memory>
#include <utility>

namespace konductor::engine {
namespace {

using core::Primitive;
using nlohmann::json;

constexpr const char* observed_generation = "status.observedGeneration";
constexpr std::int64_t not_observed = -1;  // the CRD's default value

const json& list_in(const json& object, const char* key) {
  static const json none = json::array();
  const json* list = kube::find_field(object, key);
  return list != nullptr && list->is_array() ? *list : none;
}

/// Returns whether the object already has Ready=False with the reason NoPlugin, for its current generation.
bool says_no_plugin(const Primitive& object) {
  return core::stored_refusal(object, no_plugin) &&
         kube::integer_at(*object.object, observed_generation) == object.generation;
}

}  // namespace

std::map<std::string, std::set<std::string>> unserved_in_other_groups(const json& crds,
                                                                      const std::set<std::string>& served) {
  std::map<std::string, std::set<std::string>> plurals;
  for (const auto& crd : list_in(crds, "items")) {
    const std::string& name = kube::text_at(crd, "metadata.name");
    const auto dot = name.find('.');
    if (dot != std::string::npos && !served.contains(name)) plurals[name.substr(dot + 1)].insert(name.substr(0, dot));
  }
  plurals.erase(core::api_group);
  return plurals;
}

kube::Request list_types(const std::string& group) {
  return {.target = "/apis/" + group + "/" + core::api_version, .body = {}, .content_type = {}};
}

std::vector<UnservedType> types_without_plugin(const json& types, const std::string& group,
                                               const std::set<std::string>& served) {
  std::vector<UnservedType> found;
  for (const auto& type : list_in(types, "resources")) {
    // A type with a status has a second entry, "widgets/status".
    const std::string& name = kube::text_at(type, "name");
    const auto slash = name.find('/');
    if (slash == std::string::npos || name.substr(slash) != "/status") continue;
    UnservedType unserved{kube::text_at(type, "kind"), name.substr(0, slash), group};
    if (!served.contains(unserved.name())) found.push_back(std::move(unserved));
  }
  return found;
}

std::vector<Primitive> primitives_in(const json& page) {
  std::vector<Primitive> found;
  for (const auto& object : list_in(page, "items")) {
    // Only the CRDs of primitives have this field, with a default value.
    if (!kube::integer_at(object, observed_generation)) continue;
    if (auto primitive = core::parse_primitive(std::make_shared<const json>(object)))
      found.push_back(std::move(*primitive));
  }
  return found;
}

NoPluginStep no_plugin_step(std::span<const Primitive> objects, const std::string& probed_uid) {
  const auto probed = std::ranges::find(objects, probed_uid, &Primitive::uid);
  const bool has_probed = probed != objects.end();
  // The probe has reset the field to `not_observed`. So any other value was written by another operator.
  if (has_probed && kube::integer_at(*probed->object, observed_generation) != not_observed)
    return {NoPluginStep::Action::leave, {}};
  NoPluginStep step{has_probed ? NoPluginStep::Action::report : NoPluginStep::Action::probe, {}};
  for (const auto& object : objects)
    if (!object.deleting && !says_no_plugin(object)) step.objects.push_back(&object);
  return step;
}

kube::Request probe_request(const UnservedType& type, const Primitive& object) {
  const json patch = {{"metadata", {{"resourceVersion", object.resource_version}, {"uid", object.uid}}},
                      {"status", {{"observedGeneration", not_observed}}}};
  return kube::merge_patch(type.resource(), object.name, patch, "status");
}

kube::Request no_plugin_request(const UnservedType& type, const Primitive& object, kube::WallTime server_now) {
  const std::string message = fmt::format(
      "this operator has no plugin for the kind {}, so no operator acts on this object; install the plugin and its "
      "manifests, and restart the operator",
      type.kind);
  core::ShownStatus shown;
  shown.conditions = {{"Ready", core::ConditionStatus::false_, no_plugin, message},
                      {"Stalled", core::ConditionStatus::true_, no_plugin, message}};
  shown.not_ready = no_plugin;
  // No plugin declares this kind, so record() gets a declaration that has only the names.
  core::KindDeclaration kind;
  kind.names = {type.kind, type.plural, {}, {}};
  kind.group = type.group;
  return core::record(kind, object, /*ledger=*/nullptr, /*state=*/nullptr, core::difference(object, shown, server_now));
}

}  // namespace konductor::engine
