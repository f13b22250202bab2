#include "kondctl/check/rules.hpp"

#include "jobs/claims/imposed_limits.hpp"
#include "jobs/manifests/pod_label.hpp"
#include "jobs/manifests/rule_manifests.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/selector_text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <string_view>
#include <utility>

namespace konductor::kondctl {
namespace {

constexpr const char* admission_group = "admissionregistration.k8s.io";
constexpr const char* trial_word = "kondctl-check";
constexpr const char* unfinished_pods = "status.phase!=Succeeded,status.phase!=Failed";

bool has_terms_of(const PodRule& rule, const nlohmann::json& pod) {
  return !kube::annotation_at(pod, std::string(jobs::imposed_prefix) + rule.name).empty();
}

kube::Request list_metadata(const char* plural, const char* field_selector, std::string label_selector = {}) {
  kube::ListOptions options;
  options.label_selector = std::move(label_selector);
  options.field_selector = field_selector;
  options.limit = 0;  // all in one response
  options.metadata_only = true;
  return kube::list({"", "v1", plural}, "", options);
}

/// The API server has validated the selector. An absent one selects everything.
kube::LabelSelector selector_at(const nlohmann::json* object, const char* path) {
  const auto* selector = object == nullptr ? nullptr : kube::find_path(*object, path);
  if (selector == nullptr) return {};
  const auto parsed = kube::parse_label_selector(*selector);
  return parsed ? *parsed : kube::LabelSelector{};
}

kube::LabelSelector pod_selector_of(const PodRule& rule) {
  return selector_at(rule.policy, "spec.matchConstraints.objectSelector");
}

/// Returns labels for a Pod that the rule selects, or nothing if these labels would not satisfy the rule's selector.
std::optional<kube::Labels> labels_of_trial(const PodRule& rule) {
  using Operator = kube::LabelSelector::Operator;
  const kube::LabelSelector selector = pod_selector_of(rule);
  kube::Labels labels;
  // For the value "wait", the policy for the label adds jobs::wait_gate, which has_gate_of() looks for.
  if (rule.name.empty()) labels.emplace(jobs::pod_gate_label, "wait");
  // A rule that takes its key from a label of the Pod needs that label.
  if (const std::string_view label = "label:"; rule.key_from.starts_with(label))
    labels.emplace(rule.key_from.substr(label.size()), trial_word);
  for (const auto& [key, op, values] : selector.requirements) {
    if (op == Operator::in) labels[key] = values.front();
    if (op == Operator::exists) labels.emplace(key, trial_word);
  }
  return selector.matches(labels) ? std::optional(labels) : std::nullopt;
}

}  // namespace

std::vector<PodRule> pod_rules_in(const Evidence& evidence) {
  const std::string_view prefix = jobs::rule_objects_prefix;
  std::map<std::string, PodRule> found;
  // The mutating policies are read last, so the entry of a validating policy remains only if the mutating policy is
  // missing.
  for (const JsonResponse* list : {&evidence.policies, &evidence.rules.policies}) {
    const bool is_mutating = list == &evidence.rules.policies;
    for (const nlohmann::json& policy : items_of(*list)) {
      const std::string& name = kube::text_at(policy, "metadata.name");
      if (name != jobs::pod_label_name && !name.starts_with(prefix)) continue;
      const auto binds = [&](const nlohmann::json& binding) {
        return kube::text_at(binding, "spec.policyName") == name;
      };
      const auto bindings = items_of(evidence.rules.bindings);
      const auto binding = std::ranges::find_if(bindings, binds);
      PodRule rule;
      if (name != jobs::pod_label_name) rule.name = name.substr(prefix.size());
      rule.object_name = name;
      rule.terms = kube::annotation_at(policy, jobs::rule_terms_annotation);
      rule.key_from = kube::annotation_at(policy, jobs::rule_key_annotation);
      if (is_mutating) rule.policy = &policy;
      if (binding != bindings.end()) rule.binding = &*binding;
      found[name] = std::move(rule);
    }
  }
  std::vector<PodRule> rules;
  rules.reserve(found.size());
  for (auto& [name, rule] : found) rules.push_back(std::move(rule));
  return rules;
}

Result<std::vector<jobs::Requirement>> requirements_in(const PodRule& rule, const Evidence& evidence) {
  if (rule.name.empty()) return std::vector<jobs::Requirement>{};
  // With `key_from`, the policy puts each Pod's own key before the terms. "key=any" stands in for that key.
  return jobs::requirements_of_rule(rule.name, (rule.key_from.empty() ? "" : "key=any, ") + rule.terms, /*ns=*/"",
                                    evidence.kinds);
}

std::map<std::string, kube::Labels> selected_namespaces(const PodRule& rule, const Evidence& evidence) {
  const kube::LabelSelector selector = selector_at(rule.binding, "spec.matchResources.namespaceSelector");
  std::map<std::string, kube::Labels> selected;
  for (const nlohmann::json& ns : items_of(evidence.rules.namespaces)) {
    const std::string& name = kube::text_at(ns, "metadata.name");
    if (name == evidence.operator_ns || name == "kube-public" || name == "kube-node-lease") continue;
    if (!kube::text_at(ns, "metadata.deletionTimestamp").empty()) continue;
    kube::Labels labels;
    if (const auto* stored = kube::find_path(ns, "metadata.labels"))
      for (const auto& label : stored->items()) labels.emplace(label.key(), kube::text_at(label.value(), ""));
    if (selector.matches(labels)) selected.emplace(name, std::move(labels));
  }
  return selected;
}

std::string admission_version_in(const JsonResponse& discovery) {
  for (const nlohmann::json& group : items_of(discovery)) {
    if (kube::text_at(group, "metadata.name") != admission_group) continue;
    for (const nlohmann::json& version : elements_at(group, "versions"))
      for (const nlohmann::json& type : elements_at(version, "resources"))
        if (kube::text_at(type, "resource") == "mutatingadmissionpolicies") return kube::text_at(version, "version");
  }
  return {};
}

kube::Request list_mutating(const std::string& version, const char* plural) {
  kube::ListOptions options;
  options.label_selector = "app.kubernetes.io/part-of=konductor";
  options.limit = 0;  // all in one response
  return kube::list({admission_group, version, plural}, "", options);
}

kube::Request list_namespace_labels() {
  return list_metadata("namespaces", "");
}

kube::Request list_selected_pods(const PodRule& rule) {
  return list_metadata("pods", unfinished_pods, to_string(pod_selector_of(rule)));
}

bool may_have_ungated_pods(const PodRule& rule, const Evidence& evidence) {
  const auto list = evidence.rules.pods.find(rule.object_name);
  if (list == evidence.rules.pods.end()) return false;
  return std::ranges::any_of(items_of(list->second), [&](const nlohmann::json& pod) {
    const bool is_in_scope =
        evidence.objects_ns.empty() || kube::text_at(pod, "metadata.namespace") == evidence.objects_ns;
    return is_in_scope && has_terms_of(rule, pod) && kube::annotation_at(pod, jobs::opened_annotation).empty();
  });
}

ObjectList whole_selected_pods(const PodRule& rule, const Evidence& evidence) {
  return {jobs::pod_type().resource, evidence.objects_ns, unfinished_pods, to_string(pod_selector_of(rule))};
}

void add_if_ungated(const PodRule& rule, const nlohmann::json& pod, UngatedPods& ungated) {
  if (!has_terms_of(rule, pod) || !kube::text_at(pod, "metadata.deletionTimestamp").empty()) return;
  if (const auto parsed = jobs::parse_workload(pod, jobs::pod_type()); parsed && jobs::has_skipped_rule(*parsed))
    ungated.pods.push_back({parsed->name, parsed->uid, parsed->has_annotation(jobs::waiting_annotation)});
}

std::optional<kube::Request> trial_pod(const PodRule& rule, const Evidence& evidence) {
  const auto namespaces = selected_namespaces(rule, evidence);
  const auto labels = labels_of_trial(rule);
  if (rule.binding == nullptr || namespaces.empty() || !labels) return std::nullopt;
  // This Pod satisfies the Pod Security Standard "restricted".
  auto pod = nlohmann::json::parse(R"({"apiVersion": "v1", "kind": "Pod", "spec": {
      "restartPolicy": "Never",
      "securityContext": {"runAsNonRoot": true, "seccompProfile": {"type": "RuntimeDefault"}},
      "containers": [{"name": "main", "image": "konductor.io/konductor:dev",
                      "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}}}]}})");
  pod["metadata"] = {{"generateName", std::string(trial_word) + "-"}, {"labels", *labels}};
  kube::Request request =
      kube::create({"", "v1", "pods"}, namespaces.contains(evidence.ns) ? evidence.ns : namespaces.begin()->first, pod);
  request.target += "?dryRun=All";
  return request;
}

bool has_gate_of(const PodRule& rule, const nlohmann::json& pod) {
  const std::string wanted = rule.name.empty() ? jobs::wait_gate : std::string(jobs::imposed_prefix) + rule.name;
  const nlohmann::json* spec = kube::find_field(pod, "spec");
  const auto is_wanted = [&wanted](const nlohmann::json& entry) { return kube::text_at(entry, "name") == wanted; };
  return spec != nullptr && std::ranges::any_of(elements_at(*spec, "schedulingGates"), is_wanted);
}

}  // namespace konductor::kondctl
