#pragma once

#include "jobs/claims/requirements.hpp"
#include "kondctl/check/evidence.hpp"
#include "kube/values/label_selector.hpp"

#include <optional>
#include <string>
#include <vector>

/// Finds the rules of jobs/workloads/imposed.hpp in the Evidence, and composes the requests about them. A rule's
/// mutating policy selects the Pods by their labels, and its binding selects the namespaces. The rule's "twin" is a
/// ValidatingAdmissionPolicy of the same name.
namespace konductor::kondctl {

/// A rule, or the "policy for the label", which turns a Pod's jobs::pod_gate_label into a scheduling gate. Its pointers
/// are valid as long as the Evidence.
struct PodRule {
  std::string name;         // empty: the policy for the label
  std::string object_name;  // of its policies and bindings
  std::string terms;        // what the selected Pods wait for, without the key
  std::string key_from;     // the source of each Pod's key: "namespace" or "label:KEY"; empty: there is none
  const nlohmann::json* policy = nullptr;   // the MutatingAdmissionPolicy; null: only its twin is known
  const nlohmann::json* binding = nullptr;  // of that policy; null: it is missing
};

/// Returns each rule of which the mutating policy or its validating twin exists.
[[nodiscard]] std::vector<PodRule> pod_rules_in(const Evidence& evidence);

/// A requirement without a namespace means a primitive in each selected namespace.
[[nodiscard]] Result<std::vector<jobs::Requirement>> requirements_in(const PodRule& rule, const Evidence& evidence);

/// Returns the selected namespaces, without Konductor's own and those in which nobody creates Pods.
[[nodiscard]] std::map<std::string, kube::Labels> selected_namespaces(const PodRule& rule, const Evidence& evidence);

/// Returns the version in which the API server serves MutatingAdmissionPolicy, or an empty string.
[[nodiscard]] std::string admission_version_in(const JsonResponse& discovery);
/// Lists Konductor's mutating policies or their bindings, as `plural` says.
[[nodiscard]] kube::Request list_mutating(const std::string& version, const char* plural);
[[nodiscard]] kube::Request list_namespace_labels();
/// Lists the metadata of the Pods that have the labels of the rule and have not ended, in all namespaces.
[[nodiscard]] kube::Request list_selected_pods(const PodRule& rule);
/// Returns whether that list has a Pod which got the rule's scheduling gate, and which Konductor has not started. Only
/// the whole Pod shows whether it still has that scheduling gate.
[[nodiscard]] bool may_have_ungated_pods(const PodRule& rule, const Evidence& evidence);
/// Describes the list of the same Pods with their specs, in the namespaces whose objects are checked.
[[nodiscard]] ObjectList whole_selected_pods(const PodRule& rule, const Evidence& evidence);
/// Takes one Pod of whole_selected_pods(), and keeps it if somebody has removed the rule's scheduling gate.
void add_if_ungated(const PodRule& rule, const nlohmann::json& pod, UngatedPods& ungated);

/// Returns a dry run that creates a Pod which the rule selects, or nothing if there is no such Pod. Nothing else shows
/// whether policies apply: an API server without the feature gate or the admission plugin still stores and lists them.
[[nodiscard]] std::optional<kube::Request> trial_pod(const PodRule& rule, const Evidence& evidence);
/// Returns whether the response to trial_pod() has the rule's scheduling gate.
[[nodiscard]] bool has_gate_of(const PodRule& rule, const nlohmann::json& pod);

}  // namespace konductor::kondctl
