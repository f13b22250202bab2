#include "jobs/manifests/pod_policy.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/rbac.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/json_fields.hpp"

#include <boost/crc.hpp>
#include <nlohmann/json.hpp>

#include <array>
#include <fmt/format.h>

namespace konductor::jobs {
namespace {

using nlohmann::json;

/// The annotations that `konductor pods` writes on Pods, whatever its plugins are.
constexpr std::array written_on_pods = {waiting_annotation, started_annotation, gave_back_annotation, opened_annotation,
                                        token_annotation};
/// OpenShift's admission sets these at each update of a Pod, whatever the request says, and before any policy looks.
constexpr std::array written_by_openshift = {"openshift.io/scc", "security.openshift.io/validated-scc-subject-type"};
constexpr int max_granted_values = 4;  // annotations with granted values on one Pod

/// CEL: the keys in which two maps or objects differ. So it also covers the fields of later Kubernetes releases.
std::string changed_keys(const char* before, const char* after) {
  return fmt::format("({} + {})",
                     core::cel_filter(after, "k", fmt::format("!(k in {0}) || {1}[k] != {0}[k]", before, after)),
                     core::cel_filter(before, "k", fmt::format("!(k in {})", after)));
}

/// `notes` and `oldNotes` are the Pod's annotations after and before the write. `given` lists the changed annotations
/// that are in neither list above. Those must be values that a grant gives the Pod: see given_verb.
json confining_variables() {
  return json::array(
      {core::named("was", "dyn(oldObject)"), core::named("now", "dyn(object)"),
       core::named("oldGates", cel_gates("variables.was")), core::named("gateNames", cel_gates("variables.now")),
       core::named("oldNotes", "variables.was.metadata.?annotations.orValue({})"),
       core::named("notes", "variables.now.metadata.?annotations.orValue({})"),
       core::named("given", fmt::format("{}.filter(k, !(k in {}) && !(k in {}))",
                                        changed_keys("variables.oldNotes", "variables.notes"),
                                        core::cel_list(written_on_pods), core::cel_list(written_by_openshift)))});
}

json confining_checks() {
  json checks = json::array();
  const auto add = [&checks](const std::string& all_is_well, const std::string& message) {
    checks.push_back({{"expression", all_is_well}, {"message", message}});
  };
  add(core::cel_any("variables.oldGates", "g", cel_is_our_gate("g")),
      "konductor pods may change only Pods that wait behind one of its scheduling gates");
  // All foreign gates must remain; the API server itself lets nobody add one. Comparing the two lists is cheap. The
  // search with `in` exceeds CEL's cost limit at 1,000 gates, and runs only if the lists differ.
  const auto foreign = [](const char* gates) { return core::cel_filter(gates, "g", "!" + cel_is_our_gate("g")); };
  add(fmt::format("{0} == {1} || {0}.all(g, g in variables.gateNames)", foreign("variables.oldGates"),
                  foreign("variables.gateNames")),
      "konductor pods may remove only its own scheduling gates");
  add(changed_keys("variables.was.spec", "variables.now.spec") + ".all(k, k == 'schedulingGates')",
      "konductor pods may change nothing in the spec of a Pod but its scheduling gates");
  // The API server itself changes managedFields and generation.
  add(changed_keys("variables.was.metadata", "variables.now.metadata") +
          ".all(k, k in ['managedFields', 'generation', 'annotations'])",
      "konductor pods may change no label, owner or finalizer of a Pod");
  const std::string own_annotations = "konductor pods may write only its own annotations";
  add(fmt::format("variables.given.all(k, k.startsWith('{}'))", prefix), own_annotations);
  // Ask RBAC about each element of `given`, in a validation of its own: a CEL loop would exceed the cost limit. The
  // allowed names cannot come from a policy parameter (paramKind). If that object were deleted, the API server would
  // either skip the policy, or refuse the Pod updates of all users.
  for (int index = 0; index < max_granted_values; ++index)
    add(fmt::format("size(variables.given) <= {0} || authorizer.group('{1}').resource('{2}')"
                    ".name(string(variables.given[{0}]).split('/')[1]).check('{3}').allowed()",
                    index, core::api_group, given_resource, given_verb),
        own_annotations);
  add(fmt::format("size(variables.given) <= {}", max_granted_values),
      fmt::format("konductor pods may give a Pod the values of at most {} kinds", max_granted_values));
  return checks;
}

}  // namespace

std::vector<json> pod_policy() {
  const auto user = fmt::format("system:serviceaccount:{}:{}", core::lock_namespace, pods_name);
  const json updates = json::array({core::resource_rule(pod_type().resource, json::array({"UPDATE"}))});
  auto objects =
      core::with_binding(pods_name,
                         {{"failurePolicy", "Fail"},
                          {"matchConstraints", {{"resourceRules", updates}}},
                          {"matchConditions", json::array({core::named("from-konductor-pods", cel_is_from(user))})},
                          {"variables", confining_variables()},
                          {"validations", confining_checks()}},
                         "Deny");
  objects.front()["metadata"]["annotations"][checksum_annotation] = checksum_of_rules(objects.front());
  return objects;
}

std::string cel_is_from(const std::string& user) {
  return "request.userInfo.username == " + core::cel_text(user);
}

std::string checksum_of_rules(const json& policy) {
  std::string text;
  for (const char* path : {"spec.variables", "spec.validations"}) {
    const json* rules = kube::find_path(policy, path);
    if (rules == nullptr) continue;
    for (const json& rule : *rules)
      text += fmt::format("{}={}\n", kube::text_at(rule, "name"), kube::text_at(rule, "expression"));
  }
  boost::crc_32_type crc;
  crc.process_bytes(text.data(), text.size());
  return fmt::format("crc32-{:08x}", crc.checksum());
}

}  // namespace konductor::jobs
