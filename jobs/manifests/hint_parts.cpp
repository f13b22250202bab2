#include "jobs/manifests/hint_parts.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/role_rules.hpp"
#include "jobs/claims/own_primitive.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/key_table.hpp"
#include "jobs/workloads/pod.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <set>
#include <utility>

// The parameter of each hint is the ClusterRole `jobs_installed_name`. Kubernetes copies into it the rules of each role
// that core::adding_to() has labelled for it. Besides real permissions, these roles carry data: a rule with the made-up
// verb "declare" has a made-up resource, which says what is declared, and one resource name, which is the value. The
// CEL variable `rules` has all rules of the parameter, and `declared` has those with that verb.
namespace konductor::jobs {
namespace {

using nlohmann::json;
using Keys = std::set<std::string>;

constexpr int max_hinted_keys = 2000;
constexpr int max_hinted_gates = 100;
constexpr const char* maps_of_metadata = "['labels', 'annotations', 'labelsFrom']";

// Made-up resource names, under which job_keys_role() lists keys and kinds.
constexpr const char* declared_labels = "job-labels";
constexpr const char* declared_annotations = "job-annotations";
constexpr const char* declared_outputs = "job-outputs";
constexpr const char* declared_kinds = "job-kinds";
constexpr const char* declared_taken_kinds = "job-taken-kinds";
constexpr const char* declared_closing_kinds = "job-closing-kinds";

/// Returns the names by which a list in an annotation can refer to the kind. The usual name is first.
std::vector<std::string> names_in_lists(const core::KindDeclaration& kind) {
  std::vector<std::string> names;
  for (const auto& name : {kind.names.singular, kind.names.plural, kind.names.short_name}) {
    if (name.empty()) continue;
    if (!kind.yields_name) names.push_back(name);
    if (kind.yields_name || kind.group != core::api_group) names.push_back(name + "." + kind.group);
  }
  return names;
}

/// Returns the keys and kind names that the hints must know, by their made-up resource name.
std::map<std::string, Keys> declared_by(std::span<const core::KindDeclaration> kinds) {
  std::map<std::string, Keys> all;
  for (const KeyRow& row : key_table(kinds)) {
    if (row.form == KeyRow::Form::output) {
      all[declared_outputs].insert_range(row.keys);
    } else if (row.on != KeyRow::On::pod) {
      const char* resource = row.form == KeyRow::Form::label ? declared_labels : declared_annotations;
      all[resource].insert_range(row.keys);
    }
  }
  for (const auto& kind : kinds) {
    const std::string names = fmt::to_string(fmt::join(names_in_lists(kind), ","));
    all[declared_kinds].insert(names);
    if (limits_work(kind)) all[declared_taken_kinds].insert(names);
    if (kind.closes) all[declared_closing_kinds].insert(names);
  }
  return all;
}

std::string annotations_only_on(KeyRow::On on) {
  Keys keys;
  for (const KeyRow& row : key_table({}))
    if (row.form == KeyRow::Form::annotation && row.on == on) keys.insert_range(row.keys);
  return core::cel_list(keys);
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
  // The role leaves out the keys that need no plugin, because with_key_variables() writes those into each policy.
  auto without_plugins = declared_by({});
  for (const auto& [resource, keys] : declared_by(kinds))
    for (const auto& key : keys)
      if (!without_plugins[resource].contains(key))
        core::allow_named(rules, core::api_group, resource.c_str(), json::array({key}), json::array({"declare"}));
  return core::adding_to({jobs_installed_name}, core::cluster_role("konductor-job-keys", std::move(rules)));
}

json announcing_role(const char* policy) {
  json rules = json::array();
  core::allow_named(rules, core::api_group, "policies", json::array({policy}), json::array({"declare"}));
  return core::adding_to({jobs_installed_name}, core::cluster_role(policy, std::move(rules)));
}

std::string is_announced(const char* policy) {
  return fmt::format("variables.declared.exists(r, 'policies' in r.resources && '{}' in r.resourceNames)", policy);
}

json with_key_variables(std::span<const core::KindDeclaration> kinds, const json& more) {
  auto own = declared_by(kinds);
  const auto known = [&own](const char* resource) { return with_declared(own[resource], resource); };
  const auto names = [&known](const char* resource) {
    return fmt::format("({}).map(n, n.split(','))", known(resource));
  };
  json variables = json::array(
      {core::named("rules", "has(params.rules) && dyn(params.rules) != null ? dyn(params.rules) : []"),
       core::named("declared", "variables.rules.filter(r, r.verbs[0] == 'declare')"),
       core::named("labelKeys", known(declared_labels)), core::named("noteKeys", known(declared_annotations)),
       core::named("onlyOnJobs", annotations_only_on(KeyRow::On::job)),
       core::named("onlyOnPods", annotations_only_on(KeyRow::On::pod)),
       core::named("outputKeys", known(declared_outputs)),
       // The role of a plugin from before release 0.5.0 names its kinds only by their labels.
       core::named("kindNames", names(declared_kinds) + " + variables.labelKeys.map(k, [k.split('/')[1]])"),
       core::named("takenKinds", names(declared_taken_kinds)),
       core::named("closingKinds", names(declared_closing_kinds))});
  for (const json& variable : more) variables.push_back(variable);
  return variables;
}

std::string may_start(const char* group, const char* plural) {
  return fmt::format("variables.rules.exists(r, 'patch' in r.verbs && {} in r.apiGroups && {} in r.resources)", group,
                     plural);
}

std::string any_key(const std::string& map, const std::string& test) {
  return core::cel_any(map + ".orValue({})", "k", test);
}

std::string is_small_and(const std::string& metadata, const std::string& test) {
  // The API server keeps a null in an object whose type has no schema, so a map can be null.
  const auto key_count =
      fmt::format("{}.map(f, dyn(m[?f].orValue(null)) == null ? 0 : size(m[f])).sum()", maps_of_metadata);
  const auto has_few_keys = fmt::format("{}.sum() <= {}", core::cel_map("places", "m", key_count), max_hinted_keys);
  const auto has_few_gates = fmt::format("{}.all(o, size(o.?spec.?schedulingGates.orValue([])) <= {})",
                                         object_and_templates, max_hinted_gates);
  // CEL has no `let`, so a list of one element binds the name `places`.
  return fmt::format("{} && [{}].all(places, {} && ({}))", has_few_gates, metadata, has_few_keys, test);
}

std::string has_key_like_ours() {
  return fmt::format("places.exists(m, {}.exists(f, {}))", maps_of_metadata, any_key("m[?f]", is_like_ours));
}

json hint(const std::string& all_is_well, const std::string& message) {
  return {{"expression", all_is_well}, {"messageExpression", message}};
}

/// The policy only warns, and does nothing if its parameter does not exist.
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
