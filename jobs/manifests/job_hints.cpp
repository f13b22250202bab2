#include "jobs/manifests/job_hints.hpp"

#include "core/manifests/admission.hpp"
#include "jobs/claims/needs.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string>

namespace konductor::jobs {
namespace {

using nlohmann::json;
using Keys = std::set<std::string>;

constexpr const char* hints_policy = "konductor-job-hints";

/// CEL: the keys that are missing on the Job, but stand on the CronJob itself or on the Pod template.
std::string astray(const char* field, const char* keys, const char* of_job) {
  return fmt::format(
      "variables.{1}.filter(k, !(k in variables.{2}) && (k in object.metadata.?{0}.orValue({{}}) || "
      "k in variables.job.?spec.?template.?metadata.?{0}.orValue({{}})))",
      field, keys, of_job);
}

json hint_variables() {
  // Another prefix counts as a mistake only with one of our words. pod_hints() says where a Pod's annotations belong.
  const std::string unknown = fmt::format(
      "(variables.labels.map(k, k) + variables.notes.filter(k, request.resource.group != 'batch' || !(k in {0})))"
      ".filter(k, k.contains('konductor') && k.contains('/') && !(k in variables.keys + variables.outputKeys) && "
      "(k.startsWith('{1}') || '{1}' + k.split('/')[1] in variables.keys))",
      core::cel_list(only_on_pods), prefix);
  return json::array(
      {core::named("job", "object.kind == 'CronJob' ? dyn(object).spec.jobTemplate : dyn(object)"),
       core::named("place", "object.kind == 'CronJob' ? 'spec.jobTemplate.metadata' : 'metadata'"),
       core::named("labels", cel_job_labels("variables.job")),
       core::named("hasGate", fmt::format("request.resource.group == 'batch' && {}.exists(g, {})",
                                          cel_gates("variables.job.?spec.?template"), cel_is_our_gate("g"))),
       core::named("notes", "variables.job.?metadata.?annotations.orValue({})"),
       core::named("keys", "variables.labelKeys + variables.noteKeys"),
       core::named("hasLabel", "variables.labelKeys.exists(k, k in variables.labels)"),
       core::named("strayLabels",
                   astray("labels", "labelKeys", "labels") +
                       " + variables.labelKeys.filter(k, k in variables.notes && !(k in variables.labels))"),
       core::named(
           "strayNotes",
           astray("annotations", "noteKeys", "notes") +
               ".filter(k, !variables.hasGate || variables.hasLabel && k in object.metadata.?annotations.orValue({}))"
               " + variables.noteKeys.filter(k, k in variables.labels && !(k in variables.notes))"),
       core::named("idle",
                   fmt::format("variables.noteKeys.filter(k, k in variables.notes && k != '{}')", stop_annotation)),
       core::named("installed", may_start("'batch'", "'jobs'")), core::named("unknown", unknown),
       core::named("word", "variables.unknown[0].split('/')[1].lowerAscii()"),
       // Keys with the same word come first, then those with the same beginning, then those with the same end.
       core::named("same", "variables.keys.filter(k, k.endsWith('/' + variables.word))"),
       core::named("begun", "variables.keys.filter(k, k.contains('/' + variables.word.substring(0, 3)))"),
       core::named(
           "similar",
           "size(variables.same) > 0 || size(variables.word) < 3 ? variables.same : size(variables.begun) > 0 ? "
           "variables.begun : variables.keys.filter(k, k.endsWith(variables.word.substring(size(variables.word) - "
           "3)))")});
}

json hints() {
  const std::string queued =
      fmt::format("'{0}' in variables.labels || '{0}' in object.metadata.?labels.orValue({{}})", queue_label);
  Keys without_kueue;
  for (const auto& type : built_in_types())
    if (!type.started_by_kueue) without_kueue.insert(type.kind);
  const std::string is_without_kueue = "request.kind.kind in " + core::cel_list(without_kueue);
  return json::array(
      {hint(fmt::format("!variables.hasLabel || {} || !({}) || {}", is_without_kueue, queued,
                        cel_kueue_waits("variables.notes")),
            core::cel_text(kueue_comes_first)),
       hint(fmt::format("!({}) || !{}", is_without_kueue, cel_kueue_waits("variables.notes")),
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
       hint(
           "size(variables.unknown) == 0",
           "'Konductor does not know the key ' + variables.unknown[0] + (size(variables.similar) > 0 ? "
           "': did you mean ' + variables.similar.join(' or ') + '?' : '. Its keys are ' + variables.keys.join(', '))"),
       hint("!variables.hasLabel || variables.installed",
            core::cel_text(
                "this Job has a label of Konductor, but konductor jobs is not installed. A suspended Job never "
                "starts, and another one runs without a limit. To install it, see docs/jobs.md")),
       hint("!variables.hasLabel || !variables.installed || request.resource.group == 'batch' || " +
                may_start("request.resource.group", "request.resource.resource"),
            "'this ' + request.kind.kind + ' has a label of Konductor, but its type is not turned on. It never starts, "
            "or runs without a limit. Add ' + request.kind.kind.lowerAscii() + ' to the setting workloads: see "
            "docs/install.md'")});
}

}  // namespace

std::vector<json> job_hints(std::span<const core::KindDeclaration> kinds) {
  // Controllers change Jobs all the time, and nobody would read their warnings.
  constexpr const char* is_new =
      "oldObject == null || object.kind == 'CronJob' || "
      "object.metadata.?labels.orValue({}) != oldObject.metadata.?labels.orValue({})";
  // A child has the labels of its parent, whose author was warned.
  Keys of_children;
  for (const auto& type : built_in_types())
    if (!type.skip_if_label.empty()) {
      of_children.insert(fmt::format("!(object.kind == {} && {}.exists(l, l in object.metadata.?labels.orValue({{}})))",
                                     core::cel_text(type.kind), core::cel_list(type.skip_if_label)));
    }
  // The API server evaluates all match conditions of a policy, but stops early within one.
  const json may_be_wrong = core::named(
      "is-new-and-names-konductor-and-is-no-child",
      fmt::format("({}) && ({} || {}) && {}", is_new, has_key_like_ours(),
                  cel_kueue_waits("dyn(object).metadata.?annotations.orValue({})"), fmt::join(of_children, " && ")));
  return hint_policy(hints_policy, {{"matchConstraints", workload_rules(built_in_types())},
                                    {"matchConditions", json::array({may_be_wrong})},
                                    {"variables", with_key_variables(kinds, hint_variables())},
                                    {"validations", hints()}});
}

}  // namespace konductor::jobs
