#include "jobs/manifests/rule_manifests.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "jobs/claims/imposed_limits.hpp"
#include "jobs/manifests/gating_policy.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/selector_text.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string_view>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr std::string_view from_label = "label:";

Error bad_flag(const char* flag, const std::string& why) {
  return {Errc::bad_config, fmt::format("{}: {}", flag, why)};
}

/// Returns the terms of the rule without its key, if a Pod of any namespace can wait for them.
Result<std::string> checked_terms(const RuleFlags& flags, Kinds kinds) {
  if (!kube::is_text(flags.list)) return std::unexpected(bad_flag("--for", "the list is not UTF-8"));
  const auto items = split_list(flags.list);
  if (items.empty())
    return std::unexpected(
        bad_flag("--for", "the list is empty. Write what the Pods wait for, as KIND/NAMESPACE/NAME"));
  // The list must not begin with a setting such as "until=Ready". The setting would bypass its flag, and that flag also
  // decides which Pods get the gate.
  if (items.front().find('=') < items.front().find('/'))
    return std::unexpected(
        bad_flag("--for", kube::quoted(items.front()) + " must follow the KIND/NAME that it is for"));
  std::string terms = flags.until_ready ? "until=Ready, " : "";
  if (flags.ready_timeout) {
    const auto text = kube::trimmed(*flags.ready_timeout);
    const auto timeout = kube::parse_duration_with_days(text);
    if (!timeout) return std::unexpected(bad_flag("--ready-timeout", timeout.error().detail));
    if (timeout->count() <= 0)
      return std::unexpected(bad_flag("--ready-timeout", "the duration must be longer than 0s"));
    terms += fmt::format("ready-timeout={}, ", text);
  }
  terms += fmt::to_string(fmt::join(items, ", "));

  const std::string any_namespace = "(any)";  // equal to no namespace in the list
  // Parse the terms both without a key and with a made-up key, to find out whether --key-from has an effect.
  const auto plain = requirements_of_rule(flags.name, terms, any_namespace, kinds);
  const auto keyed = requirements_of_rule(flags.name, "key=key-of-a-pod, " + terms, any_namespace, kinds);
  if (flags.key_from && keyed && !plain) return terms;  // a kind requires the key
  if (!plain) return std::unexpected(bad_flag("--for", plain.error().detail));
  if (!flags.key_from) return terms;
  if (!keyed || std::ranges::equal(*plain, *keyed, {}, &Requirement::fields, &Requirement::fields))
    return std::unexpected(
        bad_flag("--key-from", "no item of --for would use the key: its kind takes none, or it has a key of its own"));
  return terms;
}

/// Puts the key in front of the terms that a Pod gets. Returns the key's source, as the rule_key_annotation has it.
Result<std::string> add_pod_key(std::string_view key_from, Gating& gating) {
  std::string source = kube::in_lower_case(key_from);
  if (source == "namespace") {
    gating.annotation = "'key=' + request.namespace + ', ' + " + gating.annotation;
    return source;
  }
  if (!source.starts_with(from_label))
    return std::unexpected(bad_flag("--key-from", kube::quoted(key_from) + " is neither namespace nor label:KEY"));
  const std::string label(kube::trimmed(key_from.substr(from_label.size())));
  if (const auto problem = kube::find_label_key_problem(label))
    return std::unexpected(bad_flag("--key-from", *problem));
  // The value cannot add terms: the API server refuses a Pod with a comma or a space in a label.
  const auto value = fmt::format("object.metadata.?labels[?{}].orValue('')", core::cel_text(label));
  gating.annotation = fmt::format("'key=' + {} + ', ' + {}", value, gating.annotation);
  gating.exemptions.push_back(
      {"has-a-key", value + " == ''",
       fmt::format("The rule takes its key from the label {}, which is missing or empty. Set this label", label)});
  return std::string(from_label) + label;
}

}  // namespace

Result<std::string> rule_manifests(const RuleFlags& flags, Kinds kinds) {
  if (const auto problem = kube::find_dns_label_problem(flags.name))
    return std::unexpected(bad_flag(
        "--impose", fmt::format("{} becomes part of a scheduling gate, so it {}", kube::quoted(flags.name), *problem)));
  const auto pods = kube::parse_selector_text(flags.selector);
  if (!pods) return std::unexpected(bad_flag("--selector", pods.error().detail));
  const auto terms = checked_terms(flags, kinds);
  if (!terms) return std::unexpected(terms.error());
  Gating gating{.name = rule_objects_prefix + flags.name,
                .subject = "the rule " + flags.name,
                .pods = *pods,
                .gate = core::cel_text(std::string(imposed_prefix) + flags.name),
                .annotation = core::cel_text(*terms)};
  if (flags.namespace_selector) {
    const auto namespaces = kube::parse_selector_text(*flags.namespace_selector);
    if (!namespaces) return std::unexpected(bad_flag("--namespace-selector", namespaces.error().detail));
    gating.namespaces = *namespaces;
  }
  if (!flags.until_ready && !flags.services)
    gating.exemptions.push_back({"will-end", "object.spec.?restartPolicy.orValue('Always') == 'Always'",
                                 "It has restartPolicy: Always, so it would never release what it takes. To limit such "
                                 "Pods, give the rule --until Ready or --services"});
  // `kondctl check` reads the rule back from these annotations of its policies.
  json annotations = {{rule_terms_annotation, *terms}};
  if (flags.key_from) {
    const auto source = add_pod_key(kube::trimmed(*flags.key_from), gating);
    if (!source) return std::unexpected(source.error());
    annotations[rule_key_annotation] = *source;
  }
  auto objects = gating_policies(std::move(gating));
  for (json& object : objects) {
    object["metadata"]["labels"][rule_name_label] = flags.name;
    const bool is_binding = object["spec"].contains("policyName");
    if (!is_binding) object["metadata"]["annotations"] = annotations;
  }
  return core::to_yaml_documents(objects);
}

std::vector<json> terms_guard() {
  const auto changed = core::cel_filter(
      cel_gates("oldObject"), "g",
      fmt::format("g.startsWith('{}') && object.metadata.?annotations[?g] != oldObject.metadata.?annotations[?g]",
                  imposed_prefix));
  const json check = {{"expression", "size(variables.changed) == 0"},
                      {"reason", "Forbidden"},  // `kubectl apply --force` answers the default by deleting the Pod
                      {"messageExpression",
                       "'the annotation ' + variables.changed[0] + ' has the terms of a rule, and cannot change while "
                       "the Pod waits for that rule. To get other terms, change the rule and create the Pod again'"}};
  const json updates = json::array({core::resource_rule(pod_type().resource, json::array({"UPDATE"}))});
  return core::with_binding(
      "konductor-pods-terms",
      {{"failurePolicy", "Ignore"},  // it sees the updates of all Pods, and must not stop them by an error
       {"matchConstraints", {{"resourceRules", updates}}},
       {"matchConditions", json::array({core::named("is-gated", "has(oldObject.spec.schedulingGates)")})},
       {"variables", json::array({core::named("changed", changed)})},
       {"validations", json::array({check})}},
      "Deny");
}

}  // namespace konductor::jobs
