#include "jobs/manifests/job_hints.hpp"

#include "core/manifests/admission.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/spelling_hints.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string>

// "Job" means a workload of any built-in type, or the Job template of a CronJob. The API group `batch` tells Jobs and
// CronJobs from the types of frameworks such as Tekton.
namespace konductor::jobs {
namespace {

using nlohmann::json;
using Keys = std::set<std::string>;

constexpr const char* hints_policy = "konductor-job-hints";

/// CEL: those of the variable `keys` that the Job's map `of_job` lacks, but that one of the maps in `near` has.
std::string misplaced_keys(const char* keys, const char* of_job) {
  return fmt::format("variables.{}.filter(k, !(k in variables.{}) && variables.near.exists(m, k in m))", keys, of_job);
}

/// The CEL variables for hints().
/// - notes: the Job's annotations; place: the path where its keys belong; near: the maps where keys end up by mistake
/// - strayLabels, strayNotes: our keys in a wrong map; forPods: annotations that only Pods can use
/// - idle: our annotations on the Job, which have no effect unless it has a label of Konductor
/// - hasLabel: the Job has a label that makes it wait; hasGate: its Pods get a scheduling gate of Konductor
/// - manager: the controller that spec.managedBy names; installed: `konductor jobs` is installed
json hint_variables() {
  return json::array(
      {core::named("job", "object.kind == 'CronJob' ? dyn(object).spec.jobTemplate : dyn(object)"),
       core::named("place", "object.kind == 'CronJob' ? 'spec.jobTemplate.metadata' : 'metadata'"),
       core::named("labels", cel_job_labels("variables.job")),
       core::named("hasGate",
                   fmt::format("request.resource.group == 'batch' && ({}.exists(g, {}) || "
                               "variables.job.?spec.?template.?metadata.?labels[?'{}'].hasValue())",
                               cel_gates("variables.job.?spec.?template"), cel_is_our_gate("g"), pod_gate_label)),
       core::named("notes", "variables.job.?metadata.?annotations.orValue({})"),
       // In the templates of a framework the keys can be meant for its Jobs or Pods.
       core::named(
           "near",
           "request.resource.group == 'batch' ? variables.maps : [dyn(variables.labels), dyn(variables.notes)]"),
       core::named("hasLabel", "variables.labelKeys.exists(k, k in variables.labels)"),
       core::named("strayLabels", misplaced_keys("labelKeys", "labels")),
       // If the Pods have a gate, annotations in the Pod template can be meant for the Pods. A key then counts as stray
       // only among the Job's labels, or on a CronJob whose Jobs have a label of Konductor.
       core::named("strayNotes", misplaced_keys("noteKeys", "notes") +
                                     ".filter(k, !variables.hasGate || k in variables.labels || variables.hasLabel && "
                                     "k in object.metadata.?annotations.orValue({}))"),
       // This skips Jobs and CronJobs, because pod_hints() says where these annotations belong on them.
       core::named(
           "forPods",
           "variables.onlyOnPods.filter(k, request.resource.group != 'batch' && variables.near.exists(m, k in m))"),
       core::named("idle",
                   fmt::format("variables.noteKeys.filter(k, k in variables.notes && k != '{}')", stop_annotation)),
       // Kubeflow's training jobs have the field in their runPolicy.
       core::named("manager",
                   "string(variables.job.?spec.?managedBy.or(variables.job.?spec.?runPolicy.?managedBy).orValue(''))"),
       core::named("installed", may_start("'batch'", "'jobs'"))});
}

/// A plugin can add a kind that closes, so job_checks() cannot refuse such a Job.
json hint_of_on_close(std::span<const core::KindDeclaration> kinds) {
  return hint(fmt::format("!variables.hasLabel || !('{}' in variables.notes) || "
                          "variables.closingKinds.exists(n, n.exists(k, '{}' + k in variables.labels)) || size({}) > 0",
                          on_close_annotation, prefix, cel_closing_items(kinds, "variables.notes")),
              fmt::format("'this Job has the annotation {}, but names no primitive that closes, so it never starts. "
                          "Name one in ' + variables.place + '.labels. The kinds that close are ' + "
                          "variables.closingKinds.map(n, n[0]).join(', ')",
                          on_close_annotation));
}

json hints() {
  Keys without_kueue;  // the types of which Kueue admits only the Pods
  for (const auto& type : built_in_types())
    if (!type.started_by_kueue) without_kueue.insert(type.kind);
  const std::string kueue_cannot_start_type = "request.kind.kind in " + core::cel_list(without_kueue);
  return json::array(
      {hint(fmt::format("!({}) || !{}", kueue_cannot_start_type, cel_kueue_waits("variables.notes")),
            fmt::format("'Kueue does not start a ' + request.kind.kind + ', only its Pods. Remove {} from the "
                        "annotation {}: Konductor starts it, and then Kueue admits each Pod'",
                        admission_name, admission_annotation)),
       hint("size(variables.strayLabels) == 0",
            "variables.strayLabels[0] + ' has no effect where it stands: move it to ' + variables.place + '.labels'"),
       hint("size(variables.strayNotes) == 0",
            "variables.strayNotes[0] + ' has no effect where it stands: move it to ' + variables.place + "
            "'.annotations'"),
       hint("variables.hasLabel || variables.hasGate || size(variables.strayLabels) > 0 || size(variables.idle) == 0",
            fmt::format("'the annotation ' + variables.idle[0] + ' has no effect without a label of Konductor, such as "
                        "{}: \"true\", in ' + variables.place + '.labels'",
                        wait_label)),
       hint("size(variables.forPods) == 0",
            "variables.forPods[0] + ' has no effect on a ' + request.kind.kind + ': it is an annotation of Pods with a "
            "scheduling gate'"),
       hint("!variables.hasLabel || object.kind != 'CronJob' || dyn(object).spec.concurrencyPolicy != 'Replace'",
            core::cel_text("concurrencyPolicy: Replace deletes a Job that still waits for its turn, and the next one "
                           "waits at the end of the line. So none may ever run. Write Forbid")),
       // Each other type has its own name for the controller that runs its Pods here.
       hint(
           "!variables.hasLabel || (request.resource.group == 'batch' ? variables.manager in ['', "
           "'kubernetes.io/job-controller'] : variables.manager != 'kueue.x-k8s.io/multikueue')",
           "'managedBy names ' + variables.manager + ', and Konductor sees no Pods in other clusters. Deleting the ' + "
           "(object.kind == 'CronJob' ? 'Job' : request.kind.kind) + ' frees its claims at once, even if its Pods "
           "still run there'"),
       hint("!variables.hasLabel || variables.installed",
            core::cel_text(
                "this Job has a label of Konductor, but konductor jobs is not installed, so the Job never starts. To "
                "install it, see docs/install.md")),
       hint("!variables.hasLabel || !variables.installed || request.resource.group == 'batch' || " +
                may_start("request.resource.group", "request.resource.resource"),
            "'this ' + request.kind.kind + ' has a label of Konductor, but its type is not turned on, so it never "
            "starts. Add ' + request.kind.kind.lowerAscii() + ' to the setting workloads: see "
            "docs/install.md'")});
}

}  // namespace

std::vector<json> job_hints(std::span<const core::KindDeclaration> kinds) {
  // CEL: the object is new, is a CronJob, or has changed labels. Controllers change Jobs all the time, and nobody would
  // read the warnings about those updates.
  constexpr const char* is_new =
      "oldObject == null || object.kind == 'CronJob' || "
      "object.metadata.?labels.orValue({}) != oldObject.metadata.?labels.orValue({})";
  // A child has the labels of its parent, whose author was warned.
  Keys is_no_child;
  for (const auto& type : built_in_types())
    if (!type.skip_if_label.empty())
      is_no_child.insert(fmt::format("!(object.kind == {} && {}.exists(l, l in object.metadata.?labels.orValue({{}})))",
                                     core::cel_text(type.kind), core::cel_list(type.skip_if_label)));
  std::vector<std::string> workloads;
  for (const auto& type : built_in_types()) workloads.push_back(type.kind);
  const auto metadata =
      fmt::format("(request.resource.group == 'batch' ? {} : {})", native_metadata(), framework_metadata(workloads));
  const auto names_us = has_key_like_ours() + " || " + cel_kueue_waits("dyn(object).metadata.?annotations.orValue({})");
  // The API server evaluates all match conditions of a policy, but stops early within one. So all tests share one
  // condition.
  const json may_be_wrong = core::named(
      "is-new-and-names-konductor-and-is-no-child",
      fmt::format("({}) && {} && {}", is_new, is_small_and(metadata, names_us), fmt::join(is_no_child, " && ")));
  json spec = {{"matchConstraints", workload_rules(built_in_types())},
               {"matchConditions", json::array({may_be_wrong})},
               {"variables", hint_variables()},
               {"validations", hints()}};
  spec["validations"].push_back(hint_of_on_close(kinds));
  // Overwrite the variables of release 0.3.0, which no longer compile: server-side apply may keep them otherwise.
  for (const char* retired : {"keys", "unknown", "word", "same", "begun", "similar"})
    spec["variables"].push_back(core::named(retired, "[]"));
  return hint_policy(hints_policy, with_spelling_hints(kinds, metadata, WaitsBy::label, spec));
}

}  // namespace konductor::jobs
