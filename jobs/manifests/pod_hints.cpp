#include "jobs/manifests/pod_hints.hpp"

#include "core/manifests/admission.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/pod_label.hpp"
#include "jobs/manifests/spelling_hints.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/pod.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;

// CEL: the object that has the Pod template, and that template. A Pod is both.
constexpr const char* requested_owner = "(object.kind == 'CronJob' ? dyn(object).spec.jobTemplate : dyn(object))";
constexpr const char* requested_pod =
    "(object.kind == 'Pod' ? dyn(object) : object.kind == 'CronJob' ? dyn(object).spec.jobTemplate.spec.template : "
    "dyn(object).spec.template)";

json types_with_pods() {
  // Controllers change Pods and Jobs all the time, and nobody would read their warnings.
  const json created = json::array({"CREATE"});
  const json written = json::array({"CREATE", "UPDATE"});
  json rules = json::array({core::resource_rule(pod_type().resource, created),
                            core::resource_rule({"batch", "v1", "jobs"}, created),
                            core::resource_rule({"batch", "v1", "cronjobs"}, written)});
  rules.push_back(core::resource_rule({"", "v1", "replicationcontrollers"}, written));
  for (const char* plural : {"deployments", "statefulsets", "daemonsets", "replicasets"})
    rules.push_back(core::resource_rule({"apps", "v1", plural}, written));
  return {{"resourceRules", std::move(rules)}};
}

std::string names_pod_label() {
  return fmt::format("m.?labels[?'{0}'].hasValue() || m.?annotations[?'{0}'].hasValue()", pod_gate_label);
}

/// The match condition, which is all that an ordinary Pod costs. It skips owned Pods and ReplicaSets, whose template
/// was checked.
json may_mean_to_wait() {
  const auto has_our_annotation = any_key("m.?annotations", fmt::format("k.startsWith('{}')", prefix));
  const auto test = fmt::format(
      "has({}.spec.schedulingGates) || (request.resource.group != 'batch' ? {} : places.exists(m, {} || {}))",
      requested_pod, has_key_like_ours(), has_our_annotation, names_pod_label());
  return core::named("has-a-gate-or-our-key",
                     "!(object.kind in ['Pod', 'ReplicaSet'] && has(dyn(object).metadata.ownerReferences)) && " +
                         is_small_and(native_metadata(), test));
}

/// CEL: for each label that makes a Job wait, the scheduling gate that makes a Pod wait for the same.
std::string gates_for_labels(const char* labels) {
  return fmt::format(
      "variables.labelKeys.filter(k, k in {0}).map(k, k == '{1}' ? '{2}' : k.split('/')[1] + '.{3}' + string({0}[k]))",
      labels, wait_label, wait_gate, prefix);
}

/// The CEL variables for pod_hint_checks().
/// - notes, ownerNotes: the annotations of the Pod and of its owner; place: the path of the Pod template
/// - gateNames: the author's gates, and not those of rules; labelGate: a list of the gate for the Pod label, if any
/// - ours, misspelled, unknown: gates with our domain, with a typo, and of a kind that is not installed
/// - idle: our annotations on the Pod, useless without a gate; stray: those in a wrong map; forJobs: those for Jobs
/// - lacking: gates that should replace a label of Konductor; twice: gates that ask for what the Job holds already
/// - jobAsks: the owner is a Job with a label of Konductor; kinds: the names of the installed kinds; keys: the
///   annotations that this policy expects on the Pod
json pod_hint_variables() {
  const std::string is_ours = cel_is_our_gate("g");
  // CEL: turns each item "KIND/NAME" of the owner's for_annotation into the gate "KIND.sync.konductor.io/NAME".
  const auto gates_for_items =
      core::cel_map(cel_items(fmt::format("string(variables.ownerNotes[?'{}'].orValue(''))", for_annotation)), "i",
                    fmt::format("variables.kindNames.map(n, i.split('/')[0] in n, n[0] + '.{}' + "
                                "i.replace('/' + request.namespace + '/', '/').find('/[^=:]*').substring(1)).join(',')",
                                prefix));
  return json::array({
      core::named("owner", requested_owner),
      core::named("pod", requested_pod),
      core::named("place",
                  "object.kind == 'Pod' ? '' : object.kind == 'CronJob' ? 'spec.jobTemplate.spec.template.' : "
                  "'spec.template.'"),
      core::named("notes", "variables.pod.?metadata.?annotations.orValue({})"),
      core::named("ownerNotes", "variables.owner.?metadata.?annotations.orValue({})"),
      core::named("isJob", "request.resource.group == 'batch'"),
      core::named("jobLabels", cel_job_labels("variables.owner")),
      core::named("jobAsks", "variables.isJob && " + cel_asks("variables.jobLabels")),
      core::named("kinds", fmt::format("variables.labelKeys.filter(k, k != '{}').map(k, k.split('/')[1])", wait_label)),
      core::named("labelGate",
                  fmt::format("variables.pod.?metadata.?labels[?'{}'].hasValue() ? [{}] : []", pod_gate_label,
                              cel_gate_of_label(fmt::format("variables.pod.metadata.labels['{}']", pod_gate_label)))),
      core::named("gateNames", fmt::format("{}.filter(g, !g.startsWith('{}')) + variables.labelGate",
                                           cel_gates("variables.pod"), imposed_prefix)),
      core::named("ours", fmt::format("variables.gateNames.filter(g, {})", is_ours)),
      core::named("misspelled",
                  fmt::format("variables.gateNames.filter(g, {} ? g.startsWith('{}') && !(g in ['{}', '{}']) : "
                              "g.split('/')[0].contains('konductor') || g.startsWith('sync.conductor.') || "
                              "variables.kinds.exists(k, g.startsWith(k + '.sync.')))",
                              is_ours, prefix, wait_gate, malformed_label_gate)),
      core::named("unknown", fmt::format("variables.ours.filter(g, !g.startsWith('{0}') && "
                                         "!(g.split('.{0}')[0] in variables.kinds))",
                                         prefix)),
      core::named("isGated", "size(variables.ours) + size(variables.misspelled) > 0"),
      // job_hints() checks the annotations that may be meant for the Job.
      core::named("keys",
                  "variables.onlyOnPods + (variables.isJob && (variables.jobAsks || size(variables.ours) == 0) ? [] : "
                  "variables.noteKeys.filter(k, !(k in variables.onlyOnJobs)))"),
      core::named("forJobs",
                  "variables.onlyOnJobs.filter(k, variables.isJob ? size(variables.ours) > 0 && (k in variables.notes "
                  "|| !variables.jobAsks && k in variables.ownerNotes) : variables.maps.exists(m, k in m))"),
      core::named("idle", "variables.keys.filter(k, k in variables.notes)"),
      core::named("stray", fmt::format("variables.keys.filter(k, !(k in variables.notes) && {}.exists(m, k in "
                                       "m.?annotations.orValue({{}}) || k in m.?labels.orValue({{}})))",
                                       native_metadata())),
      core::named("lacking",
                  fmt::format("variables.maps.map(m, {}.filter(g, !(g in variables.gateNames))).filter(l, size(l) > 0)",
                              gates_for_labels("m"))),
      // The scheduling gates that would ask for the same as the Job.
      core::named("jobItems", fmt::format("{} + {}.join(',').split(',')", gates_for_labels("variables.jobLabels"),
                                          gates_for_items)),
      core::named("twice", fmt::format("variables.ours.filter(g, g != '{}' && g in variables.jobItems)", wait_gate)),
  });
}

json pod_hint_checks() {
  const auto add_gate =
      fmt::format("KIND.{}NAME or {} to ' + variables.place + 'spec.schedulingGates'", prefix, wait_gate);
  return json::array({
      hint("size(variables.misspelled) == 0",
           fmt::format("'Konductor never opens the scheduling gate ' + variables.misspelled[0] + ': write KIND.{}NAME "
                       "or {}. The kinds are ' + variables.kinds.join(', ')",
                       prefix, wait_gate)),
      hint("size(variables.unknown) == 0",
           "'the scheduling gate ' + variables.unknown[0] + ' names no kind that is installed, so it stays closed. "
           "The kinds are ' + variables.kinds.join(', ')"),
      hint(fmt::format("!('{}' in variables.ours)", malformed_label_gate),
           fmt::format("'the label {} is neither KIND.NAME nor wait, so its scheduling gate never opens. The kinds are "
                       "' + variables.kinds.join(', ')",
                       pod_gate_label)),
      hint(fmt::format("size(variables.labelGate) == 0 || {} && {}", is_announced(pod_label_name),
                       may_start("''", "'pods'")),
           fmt::format("'the label {} has no effect without konductor pods and the policies of `konductor manifests "
                       "--pod-label`, so these Pods do not wait. See docs/impose.md'",
                       pod_gate_label)),
      hint(fmt::format("size(variables.labelGate) > 0 || !{}.exists(m, {})", native_metadata(), names_pod_label()),
           fmt::format("'{} has no effect where it stands: move it to ' + variables.place + 'metadata.labels'",
                       pod_gate_label)),
      // If the only gate comes from the Pod label, a warning above has already named the missing program.
      hint("variables.ours == variables.labelGate || " + may_start("''", "'pods'"),
           "'konductor pods is not installed, so the scheduling gate ' + variables.ours[0] + ' stays closed. To "
           "install it, see docs/install.md#let-pods-wait'"),
      hint("variables.isGated || size(variables.idle) == 0",
           "'the annotation ' + variables.idle[0] + ' has no effect on a Pod without a scheduling gate: add " +
               add_gate),
      hint("size(variables.stray) == 0",
           fmt::format("variables.stray[0] + ' has no effect where it stands: move it to ' + variables.place + "
                       "'metadata.annotations' + (variables.isGated ? '' : ', and add {})",
                       add_gate)),
      hint("size(variables.forJobs) == 0",
           "variables.forJobs[0] + ' is only for Jobs that wait by a label. Remove it: `kondctl explain pod` lists the "
           "annotations of Pods'"),
      hint("size(variables.lacking) == 0",
           fmt::format(
               "'a label {0}KIND limits only Jobs and other batch workloads, so these Pods run without the limit. "
               "Write ' + variables.place + 'spec.schedulingGates: [{{name: ' + variables.lacking[0][0] + '}}] "
               "instead, or the Pod label {1}: ' + variables.lacking[0][0].replace('{0}', '') + '. See "
               "docs/pods.md'",
               prefix, pod_gate_label)),
      hint("!variables.jobAsks || size(variables.twice) == 0",
           "'this Job asks for the same object as the scheduling gate ' + variables.twice[0] + ' of its Pods. So they "
           "may wait for ever for what their Job holds. Remove the label of the Job, or the gate'"),
  });
}

/// Adds the variable `closing`, which has the scheduling gates and list items that make replicas wait for an opening.
void add_replica_hint(std::span<const core::KindDeclaration> kinds, json& spec) {
  spec["variables"].push_back(core::named(
      "closing", fmt::format("variables.isJob || object.kind == 'Pod' || size(variables.ours) == 0 ? [] : "
                             "variables.ours.filter(g, variables.closingKinds.exists(n, g.split('.{}')[0] in n)) + {}",
                             prefix, cel_closing_items(kinds, "variables.notes"))));
  spec["validations"].push_back(
      hint("size(variables.closing) == 0",
           "'each new Pod of this ' + object.kind + ' waits for ' + variables.closing[0] + ', so an evicted Pod is not "
           "replaced until the next opening. To limit only rollouts, remove it from the Pod template, and let the "
           "rollout wait instead: see docs/pods.md#a-replica-waits-for-a-window'"));
}

}  // namespace

std::vector<json> pod_hints(std::span<const core::KindDeclaration> kinds) {
  json spec = {{"matchConstraints", types_with_pods()},
               {"matchConditions", json::array({may_mean_to_wait()})},
               {"variables", pod_hint_variables()},
               {"validations", pod_hint_checks()}};
  add_replica_hint(kinds, spec);
  // job_hints() checks the spelling on a Job and on its templates.
  const std::string metadata = "request.resource.group == 'batch' ? [] : " + native_metadata();
  return without_pods_of_templates(
      hint_policy("konductor-pod-hints", with_spelling_hints(kinds, metadata, WaitsBy::scheduling_gate, spec)));
}

}  // namespace konductor::jobs
