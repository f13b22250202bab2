#include "jobs/manifests/job_checks.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/manifests/annotation_checks.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <string>
#include <utility>

// The policy must stop no work that ran before it was installed, and no person reads a refusal that a controller gets.
// So it skips what controllers create, and refuses an update only for a mistake that the update adds.
//
// "Job" means a workload of any built-in type, or the Job template of a CronJob.
namespace konductor::jobs {
namespace {

using nlohmann::json;

/// MultiKueue gives this label to its copy of a workload, which has had its turn in the original cluster.
constexpr const char* multikueue_copy_label = "kueue.x-k8s.io/multikueue-origin";

constexpr const char* is_cron_job = "request.kind.kind == 'CronJob'";

/// CEL: the advice at the end of each message about a Job that would ignore its limit.
constexpr const char* how_to_install =
    "'. Only the controller `konductor jobs` starts a waiting workload. If you have not installed it, add the Helm "
    "value jobs=true, the kustomize component jobs, or WITH=jobs to `make manifests`' + (request.kind.group in "
    "['batch', 'jobset.x-k8s.io'] ? '' : ', and add ' + request.kind.kind.lowerAscii() + ' to the setting workloads') "
    "+ '. See docs/install.md'";

struct IgnoredLimit {
  const char* variable;  // of add_variables_about()
  std::string message;   // CEL
};

std::set<std::string> list_keys(Kinds kinds) {
  std::set<std::string> keys = {for_annotation};
  for (const auto& kind : kinds)
    if (!kind.for_job.word.empty()) keys.insert(prefix + kind.for_job.word);
  return keys;
}

std::string job_in(const std::string& object) {  // CEL
  return fmt::format("({0} ? {1}.spec.jobTemplate : {1})", is_cron_job, object);
}

/// CEL: the labels or the annotations of the Pod template. In a framework's template, keys can be meant for its Jobs.
std::string of_pods(const std::string& job, const char* map) {
  return fmt::format("(request.kind.group == 'batch' ? {}.spec.template.?metadata.?{}.orValue({{}}) : {{}})", job, map);
}

/// CEL: the result of `choose` for the type of the Job.
template <class Choose>
std::string by_type(Choose choose) {
  std::string choice;
  for (const auto& type : built_in_types())
    if (!type.is_batch_job()) choice += fmt::format("request.kind.kind == '{}' ? {} : ", type.kind, choose(type));
  return fmt::format("({}{})", choice, choose(default_types().front()));
}

/// Adds the variables about one version of the object. Their names end with `suffix`.
void add_variables_about(const char* object, const char* suffix, Kinds kinds, json& variables) {
  const auto add = [&](const char* name, const std::string& expression) {
    variables.push_back(core::named((std::string(name) + suffix).c_str(), expression));
  };
  const auto variable = [suffix](const char* name) { return fmt::format("variables.{}{}", name, suffix); };
  const auto job = variable("job");
  const auto labels = variable("labels");
  const auto notes = variable("notes");
  const auto outer_labels = fmt::format("{}.metadata.?labels.orValue({{}})", object);
  const auto outer_notes = fmt::format("{}.metadata.?annotations.orValue({{}})", object);
  const auto lists = core::cel_list(list_keys(kinds));
  add("job", job_in(object));
  add("labels", fmt::format("{} ? ({}) : {}", is_cron_job, cel_job_labels(job), outer_labels));
  add("notes", job + ".?metadata.?annotations.orValue({})");
  add("hasLabel", cel_asks(labels));
  // Some frameworks copy the labels and annotations of a workload to its Pods.
  add("hasGate", fmt::format("'{0}' in {1} || request.kind.group == 'batch' && ({2}.exists(g, {3}) || "
                             "{4}.spec.template.?metadata.?labels[?'{0}'].hasValue())",
                             pod_gate_label, labels, cel_gates(job + ".spec.template"), cel_is_our_gate("g"), job));
  add("isQueued", fmt::format("'{}' in {} && {}", queue_label, labels,
                              by_type([](const WorkloadType& type) { return fmt::to_string(type.started_by_kueue); })));
  const auto waits_nowhere = fmt::format("!{} && !{}", variable("hasLabel"), variable("hasGate"));
  // Each of the remaining variables is one IgnoredLimit.
  add("isNotSuspended",
      fmt::format("{} && !{} && !{} && !({} && '{}' in {})", variable("hasLabel"), variable("isQueued"),
                  by_type([&job](const WorkloadType& type) { return cel_is_idle(job, type.hold); }), is_cron_job,
                  suspends_jobs_annotation, outer_notes));
  add("isKueueFirst",
      fmt::format("{} && {} && !{}", variable("hasLabel"), variable("isQueued"), cel_kueue_waits(notes)));
  add("hasLabelOutside", fmt::format("{} && {} && {}", is_cron_job, waits_nowhere, cel_asks(outer_labels)));
  add("hasListOutside", fmt::format("{} && !{} && {}.exists(k, k in {} && !(k in {}))", is_cron_job,
                                    variable("hasGate"), lists, outer_notes, notes));
  add("hasLabelOnPods", fmt::format("{} && {}", waits_nowhere, cel_asks(of_pods(job, "labels"))));
  add("hasListOnPods", fmt::format("!{} && {}.exists(k, k in {} && !(k in {}))", variable("hasGate"), lists,
                                   of_pods(job, "annotations"), notes));
  add("hasOnlyList", fmt::format("{} && {}.exists(k, k in {})", waits_nowhere, lists, notes));
  add("hasLabelAsNote",
      fmt::format("{} && {}.exists(k, k in {})", waits_nowhere, core::cel_list(label_keys(kinds)), notes));
}

/// The messages use the variables `place`, the path of the Job in the object, and `suspend`, the setting that holds it.
std::vector<IgnoredLimit> ignored_limits(Kinds kinds) {
  const auto lists = fmt::to_string(fmt::join(list_keys(kinds), " or "));
  const std::string add_label =
      fmt::format("a label such as {}: \"true\" to ' + variables.place + 'metadata.labels", wait_label);
  return {
      {"isNotSuspended",
       "'this ' + request.kind.kind + ' has a label that makes it wait for its turn: set ' + variables.suspend + "
       "'. Otherwise it runs without its limit. If you cannot set that field, see docs/impose.md'"},
      {"isKueueFirst", core::cel_text(kueue_comes_first)},
      {"hasLabelOutside",
       "'a label of Konductor on a CronJob does not limit its Jobs: move it to spec.jobTemplate.metadata.labels, "
       "and set ' + variables.suspend"},
      {"hasListOutside", fmt::format("'the annotation {} on a CronJob does not make its Jobs wait: move it to "
                                     "spec.jobTemplate.metadata.annotations, add {}, and set ' + variables.suspend",
                                     lists, add_label)},
      {"hasLabelOnPods",
       "'a label of Konductor on the Pod template does not limit the Job: move it to ' + variables.place + "
       "'metadata.labels, and set ' + variables.suspend"},
      {"hasListOnPods", fmt::format("'the annotation {} on the Pod template does not make the Job wait: move it to ' + "
                                    "variables.place + 'metadata.annotations, add {}, and set ' + variables.suspend",
                                    lists, add_label)},
      {"hasOnlyList", fmt::format("'the annotation {} has no effect without a label of Konductor: add {}, and set ' + "
                                  "variables.suspend",
                                  lists, add_label)},
      {"hasLabelAsNote",
       fmt::format("'{}KIND limits nothing as an annotation: move it to ' + variables.place + 'metadata.labels, "
                   "and set ' + variables.suspend",
                   prefix)}};
}

/// The match condition, which is all that an ordinary Job costs. `checked` has the keys of the AnnotationChecks.
json may_be_wrong(Kinds kinds, const std::set<std::string>& checked) {
  const std::string labels = "object.metadata.?labels.orValue({})";
  const std::string notes = "object.metadata.?annotations.orValue({})";
  const auto labels_of_copies = by_type([](const WorkloadType& type) {
    auto keys = type.skip_if_label;
    keys.insert(keys.end(), {restored_label, multikueue_copy_label});
    return core::cel_list(keys);
  });
  const auto is_original =
      fmt::format("oldObject == null ? !{}.exists(l, l in {}) : !object.metadata.?deletionTimestamp.hasValue()",
                  labels_of_copies, labels);
  auto keys = list_keys(kinds);
  for (auto& key : label_keys(kinds)) keys.insert(std::move(key));
  const auto names_us = fmt::format("{} || {} || {} || {}.exists(k, k in {} || k in {})", is_cron_job, cel_asks(labels),
                                    cel_asks(of_pods("dyn(object)", "labels")), core::cel_list(keys), notes,
                                    of_pods("dyn(object)", "annotations"));
  const auto may_add_mistake = fmt::format(
      "oldObject == null || {} || {}.exists(k, {}[?k] != oldObject.metadata.?annotations.orValue({{}})[?k])",
      is_cron_job, core::cel_list(checked), notes);
  return core::named("is-applied-and-names-konductor", fmt::format("!{} && ({}) && ({}) && ({})", cel_has_controller,
                                                                   names_us, is_original, may_add_mistake));
}

std::set<std::string> read_annotations(Kinds kinds) {
  auto keys = list_keys(kinds);
  keys.insert_range(label_keys(kinds));
  for (const auto& check : annotation_checks(kinds, built_in_types())) keys.insert(check.key);
  return keys;
}

json matched_requests() {
  json rules = json::array({cron_job_rule()});
  for (const auto& type : built_in_types()) {
    // The controllers of frameworks copy labels and annotations from a template into a workload that has no owner.
    rules.push_back(
        core::resource_rule(type.resource, type.is_batch_job() ? json{"CREATE", "UPDATE"} : json::array({"CREATE"})));
  }
  return {{"resourceRules", std::move(rules)}};
}

}  // namespace

std::vector<json> job_checks(Kinds kinds) {
  const auto hold_setting = [](const WorkloadType& type) {
    return core::cel_text(type.hold.path + ": " + to_string(type.hold.value));
  };
  json variables = json::array({core::named("place", fmt::format("{} ? 'spec.jobTemplate.' : ''", is_cron_job)),
                                core::named("suspend", "variables.place + " + by_type(hold_setting))});
  add_variables_about("dyn(object)", "", kinds, variables);
  add_variables_about("dyn(oldObject)", "Before", kinds, variables);
  json checks = json::array();
  for (const auto& [variable, message] : ignored_limits(kinds)) {
    // A Job that exists has started or is suspended, so it is too late to refuse it.
    checks.push_back(
        {{"expression",
          fmt::format("!variables.{0} || oldObject != null && (!({1}) || variables.{0}Before)", variable, is_cron_job)},
         {"messageExpression", message + " + variables.howToInstall"}});
  }
  variables.push_back(core::named("howToInstall", how_to_install));
  std::set<std::string> checked;
  for (const auto& [key, passes, message] : annotation_checks(kinds, built_in_types())) {
    checked.insert(key);
    checks.push_back({{"expression", fmt::format("!variables.hasLabel || {0} || oldObject != null && "
                                                 "variables.hasLabelBefore && variables.notesBefore[?{1}] == "
                                                 "variables.notes[?{1}]",
                                                 passes, core::cel_text(key))},
                      {"message", message}});
  }
  // After the default reason, Invalid, a forced apply would delete the object.
  for (json& check : checks) check["reason"] = "Forbidden";
  // With `Fail`, an error in the policy would refuse the workloads of teams that do not use Konductor.
  return core::with_binding("konductor-job-checks",
                            {{"failurePolicy", "Ignore"},
                             {"matchConstraints", matched_requests()},
                             {"matchConditions", json::array({may_be_wrong(kinds, checked)})},
                             {"variables", std::move(variables)},
                             {"validations", std::move(checks)}},
                            "Deny");
}

std::vector<json> plugin_job_checks(Kinds kinds) {
  auto keys = read_annotations(kinds);
  for (const auto& key : read_annotations({})) keys.erase(key);
  auto objects = job_checks(kinds);
  objects.front()["spec"]["matchConditions"].push_back(
      core::named("has-an-annotation-of-this-plugin",
                  fmt::format("{}.exists(o, {}.exists(k, k in o.?metadata.?annotations.orValue({{}})))",
                              object_and_templates, core::cel_list(keys))));
  return core::of_plugin(kinds.front(), std::move(objects));
}

}  // namespace konductor::jobs
