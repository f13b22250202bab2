#include "jobs/manifests/hint_parts.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/role_rules.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/workloads/keys.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <set>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;
using Keys = std::set<std::string>;

// The resources in job_keys_role(). The API server has none of these names.
constexpr const char* declared_labels = "job-labels";
constexpr const char* declared_notes = "job-annotations";
constexpr const char* declared_outputs = "job-outputs";

Keys annotation_keys(std::span<const core::KindDeclaration> kinds) {
  Keys keys(written_by_people.begin(), written_by_people.end());
  for (const auto& kind : kinds)
    for (const auto& word : {kind.units_field, kind.wait.round_field, kind.for_job.word})
      if (!word.empty()) keys.insert(prefix + word);
  for (const auto& kind : kinds) {
    const auto of_fields = field_annotations(kind);
    keys.insert(of_fields.begin(), of_fields.end());
  }
  return keys;
}

/// Returns the keys that `konductor jobs` writes.
Keys output_keys(std::span<const core::KindDeclaration> kinds) {
  Keys keys(written_by_program.begin(), written_by_program.end());
  for (const auto& kind : kinds)
    if (!kind.given_word.empty()) keys.insert(prefix + kind.given_word);
  return keys;
}

/// CEL: these keys, and those that any job_keys_role() has for this resource.
std::string with_declared(const Keys& keys, const char* resource) {
  return fmt::format(
      "{0} + variables.declared.filter(r, '{1}' in r.resources && !(r.resourceNames[0] in {0}))"
      ".map(r, string(r.resourceNames[0]))",
      core::cel_list(keys), resource);
}

}  // namespace

json job_keys_role(std::span<const core::KindDeclaration> kinds) {
  json rules = json::array();
  // Each key has its own rule, because the CEL of Kubernetes 1.31 cannot flatten a list.
  const auto declare = [&](const char* resource, const auto& keys_of) {
    const auto of_all_kinds = keys_of({});
    for (const auto& key : keys_of(kinds))
      if (std::ranges::count(of_all_kinds, key) == 0)
        core::allow_named(rules, core::api_group, resource, json::array({key}), json::array({"declare"}));
  };
  declare(declared_labels, label_keys);
  declare(declared_notes, annotation_keys);
  declare(declared_outputs, output_keys);
  return core::adding_to({jobs_installed_name}, core::cluster_role("konductor-job-keys", std::move(rules)));
}

json with_key_variables(std::span<const core::KindDeclaration> kinds, const json& more) {
  const auto labels = label_keys(kinds);
  json variables =
      json::array({core::named("rules", "has(params.rules) && dyn(params.rules) != null ? dyn(params.rules) : []"),
                   core::named("declared", "variables.rules.filter(r, r.verbs[0] == 'declare')"),
                   core::named("labelKeys", with_declared(Keys(labels.begin(), labels.end()), declared_labels)),
                   core::named("noteKeys", with_declared(annotation_keys(kinds), declared_notes)),
                   core::named("outputKeys", with_declared(output_keys(kinds), declared_outputs))});
  for (const json& one : more) variables.push_back(one);
  return variables;
}

std::string may_start(const char* group, const char* plural) {
  return fmt::format("variables.rules.exists(r, 'patch' in r.verbs && {} in r.apiGroups && {} in r.resources)", group,
                     plural);
}

std::string has_key_like_ours() {
  return "(object.kind == 'CronJob' ? "
         "[dyn(object), dyn(object).spec.jobTemplate, dyn(object).spec.jobTemplate.spec.template] : "
         "dyn(object).?spec.?template.hasValue() ? [dyn(object), dyn(object).spec.template] : [dyn(object)])"
         ".exists(o, o.?metadata.?labels.orValue({}).exists(k, k.contains('konductor')) || "
         "o.?metadata.?annotations.orValue({}).exists(k, k.contains('konductor')))";
}

json hint(const std::string& all_is_well, const std::string& message) {
  return {{"expression", all_is_well}, {"messageExpression", message}};
}

std::vector<json> hint_policy(const char* name, json spec) {
  spec["failurePolicy"] = "Ignore";
  spec["paramKind"] = {{"apiVersion", "rbac.authorization.k8s.io/v1"}, {"kind", "ClusterRole"}};
  auto objects = core::with_binding(name, std::move(spec), "Warn");
  objects.back()["spec"]["paramRef"] = {{"name", jobs_installed_name}, {"parameterNotFoundAction", "Allow"}};
  return objects;
}

std::vector<json> without_pods_of_templates(std::vector<json> objects) {
  const auto name = objects.back()["metadata"]["name"].get<std::string>();
  json pods = core::resource_rule(pod_type().resource, json::array({"CREATE"}));
  pods["scope"] = "*";
  // One binding is not enough, because a Job can have the labels of its Pods.
  json for_others = objects.back()["spec"];
  json for_pods = for_others;
  for_others["matchResources"]["excludeResourceRules"] = json::array({pods});
  for_pods["matchResources"]["resourceRules"] = json::array({pods});
  for (const char* label : {"pod-template-hash", "controller-revision-hash", "batch.kubernetes.io/controller-uid"})
    for_pods["matchResources"]["objectSelector"]["matchExpressions"].push_back(
        {{"key", label}, {"operator", "DoesNotExist"}});
  objects.back() = core::admission_object("ValidatingAdmissionPolicyBinding", name, std::move(for_others));
  objects.push_back(
      core::admission_object("ValidatingAdmissionPolicyBinding", name + "-bare-pods", std::move(for_pods)));
  return objects;
}

}  // namespace konductor::jobs
