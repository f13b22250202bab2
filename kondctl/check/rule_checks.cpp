// This file checks that each rule makes the Pods that it selects wait, and that these Pods can start.
#include "core/manifests/rbac.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/claims/watched_primitive.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/check/all_checks.hpp"
#include "kondctl/check/controllers.hpp"
#include "kondctl/check/evidence.hpp"
#include "kondctl/check/report.hpp"
#include "kondctl/check/rules.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kondctl/why/graph/wording.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace konductor::kondctl {
namespace {

constexpr const char* rules_check = "rules";
constexpr const char* apply_rule_again = "apply the chart, or the command of docs/impose.md, again";
constexpr const char* older_clusters = "see docs/impose.md#before-kubernetes-136";
constexpr std::chrono::seconds policy_delay{5};  // the API server loads new policies once a second

/// Returns "namespace a", or "namespaces a, b, c and 7 more".
std::string some_namespaces(std::vector<std::string> names) {
  constexpr std::size_t max_named = 3;
  const std::size_t all = names.size();
  names.resize(std::min(all, max_named));
  return (all == 1 ? "namespace " : "namespaces ") + join_with_and(std::move(names), all);
}

/// Returns a line if the rule limits no Pod, or if kondctl cannot tell whether it does.
std::optional<CheckLine> problem_of_policy(const Evidence& evidence, const PodRule& rule) {
  const auto fails = [](const std::string& why, const std::string& fix) {
    return CheckLine{rules_check, CheckStatus::failed, "no Pod is limited, because " + why, fix};
  };
  const RuleEvidence& seen = evidence.rules;
  if (items_of(evidence.discovery).empty())
    return CheckLine{rules_check, CheckStatus::not_checked, "kondctl cannot list the APIs of this cluster"};
  if (admission_version_in(evidence.discovery).empty())
    return fails("the API server does not serve MutatingAdmissionPolicy", older_clusters);
  for (const JsonResponse* list : {&seen.policies, &seen.bindings})
    if (!*list) return line_for_error(rules_check, list->error());
  if (rule.policy == nullptr) return fails("the MutatingAdmissionPolicy is missing", apply_rule_again);
  if (rule.binding == nullptr) return fails("the MutatingAdmissionPolicyBinding is missing", apply_rule_again);
  if (is_not_found(seen.role))
    return fails(fmt::format("the ClusterRole {} does not exist", core::pods_lock_name),
                 "install `konductor pods`, as docs/install.md#let-pods-wait says");
  if (!seen.role) return line_for_error(rules_check, seen.role.error());
  if (!seen.namespaces) return line_for_error(rules_check, seen.namespaces.error());
  if (selected_namespaces(rule, evidence).empty())
    return CheckLine{rules_check, CheckStatus::warning, "no namespace is selected, so no Pod is limited",
                     "label a namespace, or correct the selector of namespaces"};
  const auto trial = seen.trials.find(rule.object_name);
  if (trial == seen.trials.end() || !trial->second || has_gate_of(rule, **trial->second)) return std::nullopt;
  if (time_at(*rule.policy, "metadata.creationTimestamp") > evidence.now - policy_delay)
    return CheckLine{rules_check, CheckStatus::not_checked, "the API server has not loaded the policy yet"};
  return fails("the API server does not apply the policy: a dry run of a selected Pod got no scheduling gate",
               fmt::format("turn on its feature gate and its admission plugin MutatingAdmissionPolicy, or {}. If you "
                           "have edited the policy, {}",
                           older_clusters, apply_rule_again));
}

/// Returns a line if `konductor pods`, which starts the Pods, is not running. If kondctl cannot tell, the check "pods"
/// already reports that.
std::optional<CheckLine> problem_of_program(const Evidence& evidence) {
  const CheckLine pods = check_pods_controller(evidence);
  const bool is_down = pods.status == CheckStatus::failed || pods.status == CheckStatus::off;
  // A warning can also mean that only some replicas are ready, so it counts only if no replica leads.
  const bool may_be_down =
      pods.status == CheckStatus::warning && lease_of_leader(evidence, core::pods_lock_name).empty();
  if (!is_down && !may_be_down) return std::nullopt;
  return CheckLine{rules_check, is_down ? CheckStatus::failed : CheckStatus::warning,
                   "no selected Pod starts while `konductor pods` is not running",
                   "start it, or remove the rules as docs/operate/uninstall.md#uninstall-konductor-pods says"};
}

/// Returns the line for terms that kondctl cannot parse. They may be valid if they name a kind whose plugin it lacks.
CheckLine line_for_terms(const Evidence& evidence, const Error& error) {
  if (evidence.discovery && !MissingKinds(**evidence.discovery, evidence.kinds).empty())
    return {rules_check, CheckStatus::not_checked, "this kondctl lacks a plugin of the cluster: " + error.detail};
  return {rules_check, CheckStatus::failed, "no selected Pod starts: " + error.detail,
          "correct the rule and apply it again. Then delete the Pods that wait for it"};
}

struct SelectedPod {
  kube::NamespacedName name;
  bool has_terms = false;    // the rule has given it a scheduling gate
  bool was_opened = false;   // Konductor has removed its scheduling gates
  std::string_view waiting;  // why it waits, as "REASON: MESSAGE"; empty: Konductor has not said why
};

/// Returns the unfinished Pods that have the rule's labels, and are in a namespace that the rule selects.
std::vector<SelectedPod> selected_pods(const Evidence& evidence, const PodRule& rule) {
  const auto list = evidence.rules.pods.find(rule.object_name);
  if (list == evidence.rules.pods.end()) return {};
  const auto namespaces = selected_namespaces(rule, evidence);
  const std::string terms_annotation = std::string(jobs::imposed_prefix) + rule.name;
  std::vector<SelectedPod> pods;
  for (const nlohmann::json& pod : items_of(list->second))
    if (const std::string& ns = kube::text_at(pod, "metadata.namespace"); namespaces.contains(ns))
      pods.push_back({{ns, kube::text_at(pod, "metadata.name")},
                      !kube::annotation_at(pod, terms_annotation).empty(),
                      !kube::annotation_at(pod, jobs::opened_annotation).empty(),
                      kube::annotation_at(pod, jobs::waiting_annotation)});
  return pods;
}

std::set<std::string> namespaces_with_waiting_pods(const Evidence& evidence, const PodRule& rule) {
  std::set<std::string> namespaces;
  for (const SelectedPod& pod : selected_pods(evidence, rule))
    if (pod.has_terms && !pod.was_opened) namespaces.insert(pod.name.ns);
  return namespaces;
}

/// Returns what only the Pods show. A Pod is stuck if its wait is not a normal one, for example because a primitive
/// denies it, or because it has terms from before a correction. A Pod is skipped if the rule did not give it any terms.
std::optional<CheckLine> check_selected_pods(const Evidence& evidence, const PodRule& rule) {
  std::vector<SelectedPod> stuck;
  std::vector<SelectedPod> skipped;
  for (const SelectedPod& pod : selected_pods(evidence, rule)) {
    const std::string_view reason = pod.waiting.substr(0, pod.waiting.find(':'));
    if (!pod.has_terms) skipped.push_back(pod);
    // If admission has put the scheduling gate back, the Pod has the annotation of a start, but still waits.
    const bool waits = !pod.was_opened || reason == jobs::start_refused;
    if (pod.has_terms && waits && !reason.empty() && reason != core::waiting_reason) stuck.push_back(pod);
  }
  const auto name_pods = [](const std::vector<SelectedPod>& pods) {
    return "pod " + join_with_and({to_string(pods.front().name)}, pods.size());
  };
  if (!stuck.empty())
    return CheckLine{
        rules_check, CheckStatus::warning,
        fmt::format("{} cannot start: {}", name_pods(stuck), kube::one_line(stuck.front().waiting)),
        fmt::format("run `kondctl why pod/{} -n {}`. If you correct the rule, delete the Pods that have its old terms",
                    stuck.front().name.name, stuck.front().name.ns)};
  if (skipped.empty()) return std::nullopt;
  return CheckLine{rules_check, CheckStatus::ok,
                   fmt::format("it does not limit {}: see docs/impose.md#what-a-rule-does-not-do", name_pods(skipped))};
}

/// Names the Pods that did not wait, because somebody has removed the rule's scheduling gate. A Pod that still has its
/// waiting note was not started by Konductor. A Pod without the note is named only if it is certain that the Pod holds
/// no claim.
CheckLines check_ungated_pods(const Evidence& evidence, const PodRule& rule) {
  const auto ungated = evidence.rules.ungated.find(rule.object_name);
  if (ungated == evidence.rules.ungated.end()) return {};
  CheckLines lines = lines_for(rules_check, ungated->second.gaps);
  std::vector<kube::NamespacedName> did_not_wait;
  bool needs_unread_claims = false;
  for (const UngatedPods::Pod& pod : ungated->second.pods) {
    // If the Pod holds a claim, its owner may only have removed Konductor's annotations after a normal start.
    if (!pod.has_waiting_note && evidence.holders.by_uid.contains({pod.name.ns, pod.uid})) continue;
    if (pod.has_waiting_note || evidence.holders.claim_gaps.empty())
      did_not_wait.push_back(pod.name);
    else
      needs_unread_claims = true;
  }
  if (needs_unread_claims)
    std::ranges::move(lines_for(rules_check, evidence.holders.claim_gaps), std::back_inserter(lines));
  if (did_not_wait.empty()) return lines;
  std::vector<std::string> names;
  for (std::size_t i = 0; i < std::min(did_not_wait.size(), max_named_objects); ++i)
    names.push_back(to_string(did_not_wait[i]));
  lines.push_back(
      {rules_check, CheckStatus::warning,
       fmt::format("pod {} did not wait, because somebody has removed the rule's scheduling gate",
                   join_with_and(std::move(names), did_not_wait.size())),
       fmt::format("make the controller that updates these Pods keep their scheduling gates. To see each Pod, "
                   "run `kondctl why -n {}`",
                   shell_quoted(did_not_wait.front().ns))});
  return lines;
}

/// The primitives that have the name of a requirement, by their namespace.
using Namesakes = std::map<std::string, jobs::WatchedPrimitive::State>;

/// For a requirement with a namespace: one primitive must allow all selected namespaces.
std::optional<CheckLine> problem_of_shared(const Evidence& evidence, const PodRule& rule,
                                           const jobs::Requirement& requirement, const Namesakes& namesakes) {
  const auto primitive = namesakes.find(requirement.ns);
  if (primitive == namesakes.end())
    return CheckLine{rules_check, CheckStatus::failed,
                     fmt::format("no selected Pod starts, because {} does not exist", to_string(requirement)),
                     "create it, or correct the rule"};
  // Guests are the selected namespaces other than the primitive's own. Its spec.allowedNamespaces must include them.
  auto guests = selected_namespaces(rule, evidence);
  guests.erase(requirement.ns);
  std::vector<std::string> refused;
  for (const auto& [ns, labels] : guests)
    if (!primitive->second.allowed.includes(&labels)) refused.push_back(ns);
  if (refused.empty()) return std::nullopt;
  const auto with_pods = namespaces_with_waiting_pods(evidence, rule);
  // Namespaces with waiting Pods move to the front, because the message names only the first few.
  const auto without_pods =
      std::ranges::stable_partition(refused, [&](const auto& ns) { return with_pods.contains(ns); });
  const bool refuses_all = refused.size() == guests.size();
  const bool blocks_a_pod = without_pods.size() < refused.size();
  const bool fails = refuses_all || blocks_a_pod;
  return CheckLine{rules_check, fails ? CheckStatus::failed : CheckStatus::warning,
                   fmt::format("{} does not allow {}, so no selected Pod starts there", to_string(requirement),
                               some_namespaces(refused)),
                   "extend its spec.allowedNamespaces, or give the rule a selector of namespaces"};
}

/// For a requirement without a namespace. Most namespaces never have a selected Pod, so they need no primitive.
CheckLine check_namesakes(const Evidence& evidence, const PodRule& rule, const jobs::Requirement& requirement,
                          const Namesakes& namesakes) {
  const auto selected = selected_namespaces(rule, evidence);
  std::vector<std::string> lacking;
  for (const auto& [ns, labels] : selected)
    if (!namesakes.contains(ns)) lacking.push_back(ns);
  const std::size_t having = selected.size() - lacking.size();
  const auto with_pods = namespaces_with_waiting_pods(evidence, rule);
  // If no namespace has the primitive, all are reported. Otherwise only those in which a Pod waits are reported.
  if (having > 0) std::erase_if(lacking, [&](const auto& ns) { return !with_pods.contains(ns); });
  if (lacking.empty())
    return {rules_check, CheckStatus::ok,
            fmt::format("{} exists in {} of {} selected namespaces", to_string(requirement), having, selected.size())};
  return {rules_check, CheckStatus::failed,
          fmt::format("{} does not exist in {}, so no selected Pod starts there", to_string(requirement),
                      some_namespaces(lacking)),
          "create it in each namespace, or write KIND/NAMESPACE/NAME in the rule for one limit that all share"};
}

std::optional<CheckLine> check_primitive(const Evidence& evidence, const PodRule& rule,
                                         const jobs::Requirement& requirement) {
  const auto list = evidence.rules.primitives.find(to_string(requirement));
  if (list == evidence.rules.primitives.end()) return std::nullopt;
  // "Not found" and a missing CRD count as an empty list, so the primitive is reported as missing below.
  if (!list->second && !is_not_found(list->second) && list->second.error().code != Errc::not_installed)
    return line_for_error(rules_check, list->second.error());
  const auto selected = selected_namespaces(rule, evidence);
  Namesakes namesakes;
  for (const nlohmann::json& object : items_of(list->second)) {
    jobs::Requirement found = requirement;
    found.ns = kube::text_at(object, "metadata.namespace");
    const bool is_meant = requirement.ns.empty() ? selected.contains(found.ns) : found.ns == requirement.ns;
    if (!is_meant) continue;
    namesakes[found.ns] = jobs::parse_watched_primitive(object, *requirement.kind).state;
    // With lifetime: TTL a held grant needs renewals, and nobody renews the claim of a gated Pod.
    if (namesakes[found.ns].needs_renewals && requirement.is_held())
      return CheckLine{rules_check, CheckStatus::failed,
                       fmt::format("{} has lifetime: TTL, so no Pod can wait for it", to_string(found)),
                       "remove its spec.lifetime"};
  }
  if (requirement.ns.empty()) return check_namesakes(evidence, rule, requirement, namesakes);
  return problem_of_shared(evidence, rule, requirement, namesakes);
}

/// Returns the rule's problems, and lines that are ok with details for its summary.
CheckLines findings_of(const Evidence& evidence, const PodRule& rule) {
  if (auto problem = problem_of_policy(evidence, rule)) return {std::move(*problem)};
  CheckLines lines;
  if (auto problem = problem_of_program(evidence)) lines.push_back(std::move(*problem));
  if (const auto requirements = requirements_in(rule, evidence); !requirements)
    lines.push_back(line_for_terms(evidence, requirements.error()));
  else
    for (const jobs::Requirement& requirement : *requirements)
      if (auto line = check_primitive(evidence, rule, requirement)) lines.push_back(std::move(*line));
  if (!std::ranges::contains(lines, CheckStatus::failed, &CheckLine::status))
    if (auto line = check_selected_pods(evidence, rule)) lines.push_back(std::move(*line));
  std::ranges::move(check_ungated_pods(evidence, rule), std::back_inserter(lines));
  if (evidence.policies && evidence.bindings && !installation_in(evidence).enforces(rule.object_name))
    lines.push_back({rules_check, CheckStatus::warning,
                     "the ValidatingAdmissionPolicy or its binding is missing, so nothing reports Pods that pass",
                     apply_rule_again});
  const auto trial = evidence.rules.trials.find(rule.object_name);
  if (trial != evidence.rules.trials.end() && !trial->second)
    lines.push_back(
        {rules_check, CheckStatus::ok, "not tried with a Pod: " + line_for_error({}, trial->second.error()).message});
  return lines;
}

/// Returns the only line of a rule without problems. check_rules() puts the name of the rule, or the label, before it.
CheckLine summary_of(const PodRule& rule, const CheckLines& details) {
  std::string text = rule.name.empty() ? "it becomes a scheduling gate" : rule.terms;
  if (!rule.key_from.empty()) text += ", key from " + rule.key_from;
  for (const CheckLine& detail : details) text += "; " + detail.message;
  return {rules_check, CheckStatus::ok, text};
}

}  // namespace

CheckLines check_rules(const Evidence& evidence) {
  CheckLines lines;
  // Rules with the same problem share one line. `subjects` has the names of these rules for each line.
  std::vector<std::vector<std::string>> subjects;
  for (const PodRule& rule : pod_rules_in(evidence)) {
    CheckLines found = findings_of(evidence, rule);
    const auto is_ok = [](const CheckLine& line) { return line.status == CheckStatus::ok; };
    if (std::ranges::all_of(found, is_ok))
      found = {summary_of(rule, found)};
    else
      std::erase_if(found, is_ok);
    for (const CheckLine& line : found) {
      const auto same = static_cast<std::size_t>(std::ranges::find(lines, line) - lines.begin());
      if (same == lines.size()) lines.push_back(line);
      subjects.resize(lines.size());
      subjects[same].push_back(rule.name.empty() ? fmt::format("label {}", jobs::pod_gate_label) : rule.name);
    }
  }
  for (std::size_t i = 0; i < lines.size(); ++i) lines[i].message.insert(0, join_with_and(subjects[i]) + ": ");
  return lines;
}

}  // namespace konductor::kondctl
