#include "core/manifests/plugin_objects.hpp"

#include "core/manifests/crd.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

namespace konductor::core {

using nlohmann::json;

std::string plugin_id(const KindDeclaration& kind) {
  return kind.group == api_group ? kind.plugin_name : kind.plugin_name + "." + kind.group;
}

std::vector<std::vector<KindDeclaration>> by_plugin(std::span<const KindDeclaration> kinds) {
  std::map<std::string, std::vector<KindDeclaration>> by_id;
  for (const auto& kind : sorted_by_name(kinds)) by_id[plugin_id(kind)].push_back(kind);
  std::vector<std::vector<KindDeclaration>> plugins;
  plugins.reserve(by_id.size());
  for (auto& [id, own] : by_id) plugins.push_back(std::move(own));
  return plugins;
}

std::vector<json> of_plugin(const KindDeclaration& kind, std::vector<json> objects) {
  const auto extend = [&kind](json& name) { name = name.get<std::string>() + "." + plugin_id(kind); };
  for (json& object : objects) {
    object["metadata"]["labels"][plugin_label] = kind.plugin_name;
    extend(object["metadata"]["name"]);
    // A binding refers to its policy by name, and that policy is renamed too.
    if (object.contains("spec") && object["spec"].contains("policyName")) extend(object["spec"]["policyName"]);
  }
  return objects;
}

void append_objects(std::vector<json>& objects, std::vector<json> more) {
  std::ranges::move(more, std::back_inserter(objects));
}

}  // namespace konductor::core
