#include "jobs/manifests/job_hints.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/role_rules.hpp"
#include "jobs/claims/claim_fields.hpp"
#include "jobs/claims/needs.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string>
#include <utility>

namespace konductor::jobs {
namespace {

using nlohmann::json;
using Keys = std::set<std::string>;

constexpr const char* hints_policy = "konductor-job-hints";

// The resources in job_keys_role(). The API server has none of these names.
constexpr const char* declared_labels = "job-labels";
constexpr const char* declared_notes = "job-annotations";
constexpr const char* declared_outputs = "job-outputs";

Keys annotation_keys(std::span<const core::KindDeclaration> kinds) {
  Keys keys(written_by_people.begin(), written_by_people.end());
  for (const auto& kind : kinds)
    for (const auto& word : {kind.units_field, kind.wait.round_field, kind.for_job.word})
      if (!word.empty()) keys.insert(prefix + word);
  for (const auto& kind : kinds) {
    const auto of_fields = field_annotations(kind);
    keys.insert(of_fields.begin(), of_fields.end());
  }
  return keys;
}

/// Returns the keys that `konductor jobs` writes.
Keys output_keys(std::span<const core::KindDeclaration> kinds) {
  Keys keys(written_by_program.begin(), written_by_program.end());
  for (const auto& kind : kinds)
    if (!kind.given_word.empty()) keys.insert(prefix + kind.given_word);
  return keys;
}

/// CEL: these keys, and those that any job_keys_role() has for this resource.
std::string with_declared(const Keys& keys, const char* resource) {
  return fmt::format(
      "{0} + variables.declared.filter(r, '{1}' in r.resources && !(r.resourceNames[0] in {0}))"
      ".map(r, string(r.resourceNames[0]))",
      core::cel_list(keys), resource);
}

/// CEL: the keys that are missing on the Job, but stand on the CronJob itself or on the Pod template.
std::string astray(const char* field, const char* keys, const char* of_job) {
  return fmt::format(
      "variables.{1}.filter(k, !(k in variables.{2}) && (k in object.metadata.?{0}.orValue({{}}) || "
      "k in variables.job.?spec.?template.?metadata.?{0}.orValue({{}})))",
      field, keys, of_job);
}

/// CEL: a role of `konductor jobs` lets it start objects of this type. It has this right only for types that are on.
std::string may_start(const char* group, const char* plural) {
  return fmt::format("variables.rules.exists(r, 'patch' in r.verbs && {} in r.apiGroups && {} in r.resources)", group,
                     plural);
}

json hint_variables(std::span<const core::KindDeclaration> kinds) {
  const auto labels = label_keys(kinds);
  // Another prefix counts as a mistake only with one of our words.
  const std::string unknown = fmt::format(
      "(variables.labels.map(k, k) + variables.notes.map(k, k)).filter(k, k.contains('konductor') && k.contains('/')"
      " && !(k in variables.keys + {0}) && (k.startsWith('{1}') || '{1}' + k.split('/')[1] in variables.keys))",
      with_declared(output_keys(kinds), declared_outputs), prefix);
  return json::array(
      {core::named("job", "object.kind == 'CronJob' ? dyn(object).spec.jobTemplate : dyn(object)"),
       core::named("place", "object.kind == 'CronJob' ? 'spec.jobTemplate.metadata' : 'metadata'"),

       // Kubernetes gives a Job without labels those of its Pod template.
       core::named("labels",
                   "size(variables.job.?metadata.?labels.orValue({})) > 0 ? variables.job.metadata.labels : "
                   "variables.job.?spec.?template.?metadata.?labels.orValue({})"),
       core::named("notes", "variables.job.?metadata.?annotations.orValue({})"),
       core::named("rules", "has(params.rules) && dyn(params.rules) != null ? dyn(params.rules) : []"),
       core::named("declared", "variables.rules.filter(r, r.verbs[0] == 'declare')"),
       core::named("labelKeys", with_declared(Keys(labels.begin(), labels.end()), declared_labels)),
       core::named("noteKeys", with_declared(annotation_keys(kinds), declared_notes)),
       core::named("keys", "variables.labelKeys + variables.noteKeys"),
       core::named("hasLabel", "variables.labelKeys.exists(k, k in variables.labels)"),
       core::named("strayLabels",
                   astray("labels", "labelKeys", "labels") +
                       " + variables.labelKeys.filter(k, k in variables.notes && !(k in variables.labels))"),
       core::named("strayNotes",
                   astray("annotations", "noteKeys", "notes") +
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

json hint(const std::string& all_is_well, const std::string& message) {
  return {{"expression", all_is_well}, {"messageExpression", message}};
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
       hint("variables.hasLabel || size(variables.strayLabels) > 0 || size(variables.idle) == 0",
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
  const json is_new = core::named("is-new-or-labelled-again",
                                  "oldObject == null || object.kind == 'CronJob' || "
                                  "object.metadata.?labels.orValue({}) != oldObject.metadata.?labels.orValue({})");
  // A child has the labels of its parent, whose author was warned.
  Keys of_children;
  for (const auto& type : built_in_types())
    if (!type.skip_if_label.empty()) {
      of_children.insert(fmt::format("!(object.kind == {} && {}.exists(l, l in object.metadata.?labels.orValue({{}})))",
                                     core::cel_text(type.kind), core::cel_list(type.skip_if_label)));
    }
  const json is_no_child = core::named("is-no-child", fmt::format("{}", fmt::join(of_children, " && ")));
  return {
      core::admission_object("ValidatingAdmissionPolicy", hints_policy,
                             {{"failurePolicy", "Ignore"},
                              {"paramKind", {{"apiVersion", "rbac.authorization.k8s.io/v1"}, {"kind", "ClusterRole"}}},
                              {"matchConstraints", workload_rules(built_in_types())},
                              {"matchConditions", json::array({is_new, is_no_child})},
                              {"variables", hint_variables(kinds)},
                              {"validations", hints()}}),
      core::admission_object("ValidatingAdmissionPolicyBinding", hints_policy,
                             {{"policyName", hints_policy},
                              {"paramRef", {{"name", jobs_installed_name}, {"parameterNotFoundAction", "Allow"}}},
                              {"validationActions", json::array({"Warn"})}})};
}

json job_keys_role(std::span<const core::KindDeclaration> kinds) {
  json rules = json::array();
  // Each key has its own rule, because the CEL of Kubernetes 1.31 cannot flatten a list.
  const auto declare = [&](const char* resource, const auto& keys_of) {
    const auto of_all_kinds = keys_of({});
    for (const auto& key : keys_of(kinds))
      if (std::ranges::count(of_all_kinds, key) == 0)
        core::allow_named(rules, core::api_group, resource, json::array({key}), json::array({"declare"}));
  };
  declare(declared_labels, label_keys);
  declare(declared_notes, annotation_keys);
  declare(declared_outputs, output_keys);
  return core::adding_to({jobs_installed_name}, core::cluster_role("konductor-job-keys", std::move(rules)));
}

}  // namespace konductor::jobs
