#include "core/manifests/rbac.hpp"

#include "core/history/chunk.hpp"
#include "core/manifests/guards.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/manifests/role_rules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

// Most roles that administrators bind are an aggregating_role(), whose *parts* adding_to() has labelled. A plugin's
// part is built with the same name as the role that it adds to. plugin_roles() then makes the name unique with
// of_plugin(), which appends the plugin.
namespace konductor::core {
namespace {

using nlohmann::json;
using Kinds = std::span<const KindDeclaration>;

constexpr const char* observers_role = "konductor-observer";
constexpr const char* for_others_role = "konductor-act-for-others";
constexpr const char* viewers_role = "konductor-view";
constexpr const char* editors_role = "konductor-edit";

Resources scales(Kinds kinds) {
  Resources names;
  for (const auto& kind : kinds)
    if (kind.scales()) names[kind.group].push_back(kind.names.plural + "/scale");
  return names;
}

json crd_names_of(Kinds kinds) {
  json names = json::array();
  for (const auto& kind : kinds) {
    names.push_back(kind.primitive_resource().plural + "." + kind.group);
    if (kind.mode != Mode::observed) names.push_back(kind.claim_resource().plural + "." + kind.group);
  }
  return names;
}

/// Returns the other types that the kinds' plugins ask to read, as plurals by group. Secrets are never included.
/// The kinds' own primitives are left out, because operator_role() allows reading them in any case.
std::map<std::string, std::set<std::string>> observed(Kinds kinds) {
  const auto is_own = [kinds](const ObservedType& type) {
    return std::ranges::any_of(kinds, [&type](const auto& kind) {
      const auto own = kind.primitive_resource();
      return own.group == type.group && own.plural == type.plural;
    });
  };
  std::map<std::string, std::set<std::string>> types;
  for (const auto& kind : kinds) {
    for (const auto& type : kind.observes) {
      const bool is_secret = type.group.empty() && type.plural == "secrets";
      if (!is_secret && !is_own(type)) types[type.group].insert(type.plural);
    }
  }
  return types;
}

/// The operator reads Jobs to recognize the retries of a participant.
bool count_participants(Kinds kinds) {
  return std::ranges::any_of(kinds, [](const auto& kind) { return !kind.participant_field.empty(); });
}

}  // namespace

std::vector<json> shared_roles() {
  std::vector<json> roles = {operator_base_role(), observer_role(), wait_role()};
  for (const char* name : {operators_role, workloads_role, for_others_role, viewers_role, editors_role})
    roles.push_back(aggregating_role(name));
  return roles;
}

std::vector<json> plugin_roles(Kinds kinds) {
  std::vector<json> roles = {operator_role(kinds), user_role(kinds), act_for_others_role(kinds)};
  append_objects(roles, aggregated_roles(kinds));
  std::erase_if(roles, [](const json& role) { return role["rules"].empty(); });
  roles = of_plugin(kinds.front(), std::move(roles));
  // These roles get no plugin label, so they stay when the plugin's roles are deleted. operator_base_role() has such
  // rules for Konductor's own group.
  for (const auto& kind : kinds)
    if (kind.group != api_group) roles.push_back(missing_plugin_role(kind));
  return roles;
}

json operator_base_role() {
  json rules = json::array();
  // The operator reports a missing plugin on its objects, even after the plugin's roles were deleted.
  allow(rules, api_group, json::array({"*"}), json::array({"list"}));
  allow(rules, api_group, json::array({"*/status"}), json::array({"patch"}));
  allow(rules, "", {"pods"}, {"get", "list", "watch"});
  allow(rules, "", {"events"}, json::array({"create"}));
  // Leader election. Other Leases belong to other programs, so access is by name, except for `create`, which has none.
  // These rules are not in a Role, because that would have to exist before an upgrade, in a namespace that the
  // administrator chooses.
  allow(rules, "coordination.k8s.io", {"leases"}, json::array({"create"}));
  allow_named(rules, "coordination.k8s.io", "leases", json::array({lock_name}), {"get", "patch"});
  allow(rules, api_group, json::array({chunk_resource().plural}), {"get", "list", "create", "patch", "delete"});
  // The operator finds the kinds of other API groups whose plugins were removed, and notices new schemas.
  allow(rules, "apiextensions.k8s.io", json::array({"customresourcedefinitions"}), json::array({"list", "watch"}));
  // The operator warns about plugins whose roles or guards are not installed.
  allow_named(rules, "rbac.authorization.k8s.io", "clusterroles", {operators_role, workloads_role, job_starters_role},
              json::array({"get"}));
  allow(rules, "admissionregistration.k8s.io",
        json::array({"validatingadmissionpolicies", "validatingadmissionpolicybindings"}), json::array({"list"}));
  return adding_to({operators_role}, cluster_role("konductor-operator-base", std::move(rules)));
}

json operator_role(Kinds kinds) {
  json rules = json::array();
  allow(rules, primitive_resources(kinds), {"get", "list", "watch"});
  allow(rules, primitive_resources(kinds, "/status"), {"patch"});
  allow(rules, claim_resources(kinds), {"list", "watch", "delete"});
  allow(rules, claim_resources(kinds, "/status"), {"patch"});
  // A primitive can choose by labels which namespaces may claim or see it.
  if (std::ranges::any_of(kinds, &KindDeclaration::can_be_shared))
    allow(rules, "", json::array({"namespaces"}), {"get", "list", "watch"});
  // The operator looks at the node of a holder with lifetime Pod, because the node may be lost.
  if (std::ranges::any_of(kinds, &KindDeclaration::offers_lifetime)) allow(rules, "", {"nodes"}, {"get"});
  if (count_participants(kinds)) allow(rules, "batch", {"jobs"}, {"get"});
  for (const auto& [group, plurals] : observed(kinds)) allow(rules, group.c_str(), plurals, {"list", "watch"});
  // The operator checks at its start that the cluster's CRDs have the fields in which it records grants.
  allow_named(rules, "apiextensions.k8s.io", "customresourcedefinitions", crd_names_of(kinds), json::array({"get"}));
  // The rules are also added to konductor-observer, which is bound to the operator too. In an installation of release
  // 0.3.0, konductor-observer is the only role that aggregates other roles.
  return adding_to({operators_role, observers_role}, cluster_role(operators_role, std::move(rules)));
}

json missing_plugin_role(const KindDeclaration& kind) {
  const Kinds kinds(&kind, 1);
  json rules = json::array();
  allow(rules, primitive_resources(kinds), json::array({"list"}));
  allow(rules, primitive_resources(kinds, "/status"), json::array({"patch"}));
  allow(rules, claim_resources(kinds), json::array({"list"}));
  return adding_to({observers_role}, cluster_role(("konductor-kind-" + kind.full_name()).c_str(), std::move(rules)));
}

json observer_role() {
  return aggregating_role(observers_role);
}

json user_role(Kinds kinds) {
  json rules = json::array();
  allow(rules, primitive_resources(kinds), {"get", "list", "watch"});
  allow(rules, claim_resources(kinds), {"create", "get", "list", "watch", "patch", "delete"});
  return adding_to({workloads_role}, cluster_role(workloads_role, std::move(rules)));
}

json wait_role() {
  const json read = {"get", "list", "watch"};
  json rules = json::array();
  allow(rules, "", {"persistentvolumeclaims", "pods", "replicationcontrollers", "services"}, read);
  allow(rules, "apps", {"daemonsets", "deployments", "replicasets", "statefulsets"}, read);
  allow(rules, "batch", json::array({"cronjobs", "jobs"}), read);
  allow(rules, "discovery.k8s.io", json::array({"endpointslices"}), read);
  return cluster_role("konductor-wait", std::move(rules));
}

json act_for_others_role(Kinds kinds) {
  json rules = json::array();
  allow(rules, claim_resources(kinds), json::array({act_for_others}));
  return adding_to({for_others_role}, cluster_role(for_others_role, std::move(rules), /*aggregate_to=*/"edit"));
}

std::vector<json> aggregated_roles(Kinds kinds) {
  json view = json::array();
  allow(view, primitive_resources(kinds), {"get", "list", "watch"});
  allow(view, claim_resources(kinds), {"get", "list", "watch"});
  allow(view, scales(kinds), {"get"});
  json edit = json::array();
  const json all = {"create", "update", "patch", "delete", "deletecollection"};
  allow(edit, primitive_resources(kinds), all);
  allow(edit, claim_resources(kinds), all);
  allow(edit, scales(kinds), {"update", "patch"});
  return {adding_to({viewers_role}, cluster_role(viewers_role, std::move(view), /*aggregate_to=*/"view")),
          adding_to({editors_role}, cluster_role(editors_role, std::move(edit), /*aggregate_to=*/"edit"))};
}

}  // namespace konductor::core
