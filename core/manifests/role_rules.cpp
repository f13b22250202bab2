#include "core/manifests/role_rules.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::core {

using nlohmann::json;

namespace {

std::string aggregation_label(const std::string& role) {
  return "sync.konductor.io/aggregate-to" + role.substr(role.find('-'));
}

}  // namespace

Resources primitive_resources(std::span<const KindDeclaration> kinds, const std::string& subresource) {
  Resources names;
  for (const auto& kind : kinds) names[kind.group].push_back(kind.names.plural + subresource);
  return names;
}

Resources claim_resources(std::span<const KindDeclaration> kinds, const std::string& subresource) {
  Resources names;
  for (const auto& kind : kinds)
    if (kind.mode != Mode::observed) names[kind.group].push_back(kind.claim.plural + subresource);
  return names;
}

void allow(json& rules, const char* group, json resources, json verbs) {
  if (resources.empty()) return;
  rules.push_back({{"apiGroups", {group}}, {"resources", std::move(resources)}, {"verbs", std::move(verbs)}});
}

void allow(json& rules, const Resources& resources, const json& verbs) {
  for (const auto& [group, names] : resources) allow(rules, group.c_str(), names, verbs);
}

void allow_named(json& rules, const char* group, const char* resource, json names, json verbs) {
  rules.push_back({{"apiGroups", {group}},
                   {"resources", json::array({resource})},
                   {"resourceNames", std::move(names)},
                   {"verbs", std::move(verbs)}});
}

json cluster_role(const char* name, json rules, const char* aggregate_to) {
  json labels = {{"app.kubernetes.io/part-of", "konductor"}};
  if (aggregate_to != nullptr) labels[std::string("rbac.authorization.k8s.io/aggregate-to-") + aggregate_to] = "true";
  return {{"apiVersion", "rbac.authorization.k8s.io/v1"},
          {"kind", "ClusterRole"},
          {"metadata", {{"name", name}, {"labels", std::move(labels)}}},
          {"rules", std::move(rules)}};
}

json aggregating_role(const char* name) {
  const auto label = aggregation_label(name);
  auto role = cluster_role(name, {});
  // The control plane fills in the rules. If the manifest had the field, applying it again would remove those rules.
  role.erase("rules");
  role["aggregationRule"] = {{"clusterRoleSelectors", json::array({{{"matchLabels", {{label, "true"}}}}})}};
  return role;
}

json adding_to(std::initializer_list<const char*> names, json role) {
  for (const char* name : names) role["metadata"]["labels"][aggregation_label(name)] = "true";
  return role;
}

}  // namespace konductor::core
