#include "jobs/manifests/pod_manifests.hpp"

#include "core/manifests/guards.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/manifests/rbac.hpp"
#include "core/manifests/role_rules.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/pod_policy.hpp"
#include "jobs/manifests/rule_manifests.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace konductor::jobs {
namespace {

using nlohmann::json;

json object_of_pods(const char* api_version, const char* kind) {
  return {{"apiVersion", api_version},
          {"kind", kind},
          {"metadata", {{"name", pods_name}, {"labels", {{"app.kubernetes.io/part-of", "konductor"}}}}}};
}

json pods_account() {
  json account = object_of_pods("v1", "ServiceAccount");
  account["metadata"]["namespace"] = core::lock_namespace;
  return account;
}

json pods_binding() {
  json binding = object_of_pods("rbac.authorization.k8s.io/v1", "ClusterRoleBinding");
  binding["roleRef"] = {{"apiGroup", "rbac.authorization.k8s.io"}, {"kind", "ClusterRole"}, {"name", pods_name}};
  binding["subjects"][0] = {{"kind", "ServiceAccount"}, {"name", pods_name}, {"namespace", core::lock_namespace}};
  return binding;
}

json pods_base_role() {
  json rules = json::array();
  core::allow(rules, "", json::array({"pods"}), {"get", "list", "watch", "patch"});
  core::allow(rules, "", json::array({"events"}), json::array({"create"}));
  core::allow(rules, "coordination.k8s.io", json::array({"leases"}), json::array({"create"}));
  core::allow_named(rules, "coordination.k8s.io", "leases", json::array({core::pods_lock_name}), {"get", "patch"});
  // The program checks that its permission to patch Pods is confined.
  for (const char* plural : {"validatingadmissionpolicies", "validatingadmissionpolicybindings"})
    core::allow_named(rules, "admissionregistration.k8s.io", plural, json::array({pods_name}), json::array({"get"}));
  // The hints read the role jobs_installed_name to see that `konductor pods` is installed.
  return core::adding_to({pods_name, jobs_installed_name}, core::cluster_role("konductor-pods-base", std::move(rules)));
}

}  // namespace

std::string pod_manifests(std::span<const core::KindDeclaration> kinds) {
  std::vector<json> documents;
  documents.push_back(pods_account());
  core::append_objects(documents, pod_policy());
  core::append_objects(documents, terms_guard());
  for (const auto& plugin_kinds : core::by_plugin(kinds))
    core::append_objects(documents, core::of_plugin(plugin_kinds.front(), {pods_role(plugin_kinds)}));
  core::append_objects(documents, {pods_base_role(), core::aggregating_role(pods_name), pods_binding()});
  return core::to_yaml_documents(documents);
}

json pods_role(std::span<const core::KindDeclaration> kinds) {
  json rules = json::array();
  core::allow(rules, core::claim_resources(kinds),
              {"get", "list", "watch", "create", "patch", "delete", core::act_for_others});
  core::allow(rules, core::primitive_resources(kinds), {"list", "watch"});
  for (const auto& kind : kinds) {
    if (!kind.for_job.word.empty()) core::allow(rules, core::primitive_resources({&kind, 1}), {"create", "patch"});
    if (!kind.given_word.empty())
      core::allow_named(rules, core::api_group, given_resource, json::array({kind.given_word}),
                        json::array({given_verb}));
  }
  // A primitive can choose by labels which namespaces may use it.
  if (std::ranges::any_of(kinds, &core::KindDeclaration::can_be_shared))
    core::allow(rules, "", json::array({"namespaces"}), {"list", "watch"});
  return core::adding_to({pods_name}, core::cluster_role(pods_name, std::move(rules)));
}

}  // namespace konductor::jobs
