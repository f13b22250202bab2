#include "jobs/manifests/pod_label.hpp"

#include "core/manifests/role_rules.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "core/model/kind.hpp"
#include "jobs/manifests/gating_policy.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/label_selector.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr const char* declared_pod_labels = "pod-labels";  // a made-up resource

/// Returns a ClusterRole that allows nothing. It tells the hints that the label works.
json pod_label_role() {
  json rules = json::array();
  core::allow_named(rules, core::api_group, declared_pod_labels, json::array({pod_gate_label}),
                    json::array({"declare"}));
  return core::adding_to({jobs_installed_name}, core::cluster_role(pod_label_name, std::move(rules)));
}

}  // namespace

std::string pod_label_manifests() {
  auto objects =
      gating_policies({.name = pod_label_name,
                       .subject = fmt::format("what its label {} names", pod_gate_label),
                       .pods = {{{pod_gate_label, kube::LabelSelector::Operator::exists, {}}}},
                       .gate = cel_gate_of_label(fmt::format("object.metadata.labels['{}']", pod_gate_label))});
  objects.push_back(pod_label_role());
  return core::to_yaml_documents(objects);
}

std::string cel_gate_of_label(const std::string& value) {
  // CEL has no `let`, so a list of one element binds the name `v`. The pattern lets only valid gates pass, because the
  // API server would refuse the Pod for another. And a label must not pose as a rule.
  return fmt::format(
      "[string({0}).lowerAscii()].map(v, v == 'wait' ? '{1}' : v.matches('^({2}[.])+{2}$') && "
      "!v.startsWith('imposed.') ? v.find('^.*[.]') + '{3}' + v.find('[^.]*$') : '{4}')[0]",
      value, wait_gate, "[a-z0-9]([-a-z0-9]*[a-z0-9])?", prefix, malformed_label_gate);
}

std::string cel_has_pod_label_policy() {
  return fmt::format("variables.declared.exists(r, '{}' in r.resources)", declared_pod_labels);
}

}  // namespace konductor::jobs
