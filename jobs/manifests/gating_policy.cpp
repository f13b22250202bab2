#include "jobs/manifests/gating_policy.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/manifests/pod_policy.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/selector_text.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

/// Returns CEL that is true if Konductor does not run in the Pod's namespace. Konductor's own Pods must never get a
/// gate, because no controller would remove it. Whichever tool has installed Konductor, RBAC shows its namespace: the
/// service account of `konductor pods` may patch all Pods. The second account does not exist. Without that test, a
/// cluster that allows everything to all service accounts would turn the policy off.
std::string is_outside_konductor() {
  const auto may_patch_all_pods = [](const std::string& account) {
    return fmt::format(
        "authorizer.serviceAccount(request.namespace, '{}').group('').resource('pods').check('patch').allowed()",
        account);
  };
  return fmt::format("!{} || {}", may_patch_all_pods(pods_name), may_patch_all_pods("konductor-no-such-account"));
}

std::string has_the_gate(const Gating& gating) {
  return fmt::format("({}) in {}", gating.gate, cel_gates("object"));
}

/// Pods that the selectors exclude cost the API server no CEL.
json selecting_spec(const Gating& gating, const char* failure_policy) {
  return {{"failurePolicy", failure_policy},
          // The policy never reads its parameter, and acts only while the parameter exists. The parameter must be of a
          // built-in kind, because a policy refuses Pods if the CRD of its parameter is missing.
          {"paramKind", {{"apiVersion", "rbac.authorization.k8s.io/v1"}, {"kind", "ClusterRole"}}},
          {"matchConstraints",
           {{"objectSelector", kube::selector_json(gating.pods)},
            {"resourceRules", json::array({core::resource_rule(pod_type().resource, json::array({"CREATE"}))})}}},
          {"matchConditions", json::array({core::named("is-outside-konductor", is_outside_konductor())})}};
}

/// CEL: the JSON patch. It changes nothing in its own result, because the API server may apply it twice.
/// An ApplyConfiguration would merge the whole Pod by its schema, which duplicate ports or variables violate.
std::string gating_patch(const Gating& gating) {
  const auto add = [](const std::string& path, const std::string& value) {
    return fmt::format("[JSONPatch{{op: 'add', path: {}, value: {}}}]", path, value);
  };
  const auto gate = fmt::format("{{'name': {}}}", gating.gate);
  const auto create_list = add("'/spec/schedulingGates'", "[" + gate + "]");
  const auto append_to_list = add("'/spec/schedulingGates/-'", gate);
  auto patch = fmt::format("(size(object.spec.?schedulingGates.orValue([])) == 0 ? {} : {} ? [] : {})", create_list,
                           has_the_gate(gating), append_to_list);
  if (gating.annotation.empty()) return patch;

  const auto create_map = add("'/metadata/annotations'", "{}");
  const auto annotation_path = fmt::format("'/metadata/annotations/' + jsonpatch.escapeKey({})", gating.gate);
  const auto set_annotation = add(annotation_path, gating.annotation);
  return fmt::format("{} + (size(object.metadata.?annotations.orValue({{}})) == 0 ? {} : []) + {}", patch, create_map,
                     set_annotation);
}

std::vector<json> gate_adder(const Gating& gating) {
  json spec = selecting_spec(gating, "Fail");
  for (const auto& exemption : gating.exemptions)
    spec["matchConditions"].push_back(core::named(exemption.name.c_str(), "!(" + exemption.test + ")"));
  spec["mutations"][0] = {{"patchType", "JSONPatch"}, {"jsonPatch", {{"expression", gating_patch(gating)}}}};
  return core::mutating_with_binding(gating.name, std::move(spec));
}

/// The message is a chain of CEL conditionals, which gives the reason of the first exemption that applies, or else
/// blames the mutating policy.
std::vector<json> warning_twin(const Gating& gating) {
  std::string message = core::cel_text(fmt::format("this Pod does not wait for {}. ", gating.subject)) + " + (";
  for (const auto& exemption : gating.exemptions)
    message += fmt::format("{} ? {} : ", exemption.test, core::cel_text(exemption.why));
  message += core::cel_text(fmt::format(
      "The MutatingAdmissionPolicy {} gave it no scheduling gate: that API is off, the policy is missing, or a webhook "
      "changed the Pod afterwards. Run `kondctl check`",
      gating.name));
  json spec = selecting_spec(gating, "Ignore");
  spec["validations"][0] = {{"expression", has_the_gate(gating)}, {"messageExpression", message + ")"}};
  auto objects = core::with_binding(gating.name, std::move(spec), "Warn");
  objects.back()["spec"]["validationActions"].push_back("Audit");  // controllers create most Pods, and ignore warnings
  return objects;
}

}  // namespace

std::vector<json> gating_policies(Gating gating) {
  gating.namespaces.requirements.push_back(
      {"kubernetes.io/metadata.name", kube::LabelSelector::Operator::not_in, {"kube-system", core::lock_namespace}});
  // This also exempts mirror Pods, which always have a nodeName.
  gating.exemptions.insert(gating.exemptions.begin(),
                           {"has-no-node", "object.spec.?nodeName.orValue('') != ''",
                            "It has spec.nodeName, so it cannot have a scheduling gate. Use a nodeSelector"});
  auto objects = gate_adder(gating);
  core::append_objects(objects, warning_twin(gating));
  for (json& object : objects) {
    const bool is_binding = object["spec"].contains("policyName");
    if (!is_binding) continue;
    object["spec"]["paramRef"] = {{"name", pods_name}, {"parameterNotFoundAction", "Allow"}};
    // The API server parses a policy's selectors again for each request, but a binding's only if its policy matches.
    object["spec"]["matchResources"] = {{"matchPolicy", "Equivalent"},
                                        {"namespaceSelector", kube::selector_json(gating.namespaces)},
                                        {"objectSelector", json::object()}};
  }
  return objects;
}

}  // namespace konductor::jobs
