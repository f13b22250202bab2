#include "jobs/manifests/pod_label.hpp"

#include "core/manifests/yaml_printer.hpp"
#include "jobs/manifests/gating_policy.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"
#include "kube/values/label_selector.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

namespace konductor::jobs {

std::string pod_label_manifests() {
  auto objects =
      gating_policies({.name = pod_label_name,
                       .subject = fmt::format("what its label {} names", pod_gate_label),
                       .pods = {{{pod_gate_label, kube::LabelSelector::Operator::exists, {}}}},
                       .gate = cel_gate_of_label(fmt::format("object.metadata.labels['{}']", pod_gate_label))});
  objects.push_back(announcing_role(pod_label_name));
  return core::to_yaml_documents(objects);
}

std::string cel_gate_of_label(const std::string& value) {
  // The pattern lets only valid gates pass, because the API server would refuse a Pod with an invalid gate.
  // "imposed.NAME" is malformed too, because it would yield the gate of a rule. CEL has no `let`, so a list of one
  // element binds the name `v`.
  return fmt::format(
      "[string({0}).lowerAscii()].map(v, v == 'wait' ? '{1}' : v.matches('^({2}[.])+{2}$') && "
      "!v.startsWith('imposed.') ? v.find('^.*[.]') + '{3}' + v.find('[^.]*$') : '{4}')[0]",
      value, wait_gate, "[a-z0-9]([-a-z0-9]*[a-z0-9])?", prefix, malformed_label_gate);
}

}  // namespace konductor::jobs
