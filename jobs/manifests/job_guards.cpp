#include "jobs/manifests/job_guards.hpp"

#include "core/manifests/admission.hpp"
#include "core/manifests/crd.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/manifests/annotation_checks.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/keys.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <set>
#include <utility>
#include <variant>

// Each check_*() function appends the validations for one kind of write. A validation has the form "it does not apply
// || all is well", and uses the variables that job_variables() explains.
namespace konductor::jobs {
namespace {

using nlohmann::json;

// The API server's type check knows no field of a CRD without a schema. With dyn() it does not warn of them.
constexpr const char* new_object = "dyn(object)";
constexpr const char* old_object = "dyn(oldObject)";

// CEL: the request is Argo CD's server-side diff, which stores nothing. It sends the manifest as it is in Git, whatever
// ignoreDifferences says. If the API server refuses it, Argo CD syncs no object of the Application. Other dry runs are
// not exempt, because they must predict the real write.
constexpr const char* is_argo_cd_diff =
    "(request.operation == 'UPDATE' && request.?dryRun.orValue(false) && "
    "request.?options.?fieldManager.orValue('') == 'argocd-controller')";

json match_constraints_for(json rules) {
  return {{"resourceRules", std::move(rules)}};
}

std::string has_key(const std::string& map, const char* key) {
  return fmt::format("{} in {}", core::cel_text(key), map);
}

std::string has_any(const std::string& labels, const std::vector<std::string>& keys) {
  return fmt::format("{}.exists(l, l in {})", core::cel_list(keys), labels);
}

std::string new_annotation(const std::string& name) {
  return "variables.notes[?" + core::cel_text(name) + "].orValue('')";
}

std::string old_annotation(const std::string& name) {
  return "variables.oldNotes[?" + core::cel_text(name) + "].orValue('')";
}

bool is_present(const FieldValue& value) {
  return !std::holds_alternative<std::monostate>(value);
}

/// CEL: the workload of the request. The template of a CronJob counts as a new Job.
std::string requested_job(const WorkloadType& type) {
  return type.is_batch_job() ? "object.kind == 'CronJob' ? dyn(object).spec.jobTemplate : dyn(object)" : new_object;
}

/// The CEL variables of job_guards():
/// - notes, oldNotes: the annotations after and before the write
/// - labelled: it has a label of Konductor; asks: Konductor also starts it, and not Kueue
/// - idle, wasIdle: it is suspended or cancelled, after and before the write
/// - keepsClaims: it was started, and keeps its claims while suspended; started: Konductor makes this write
json job_variables(const WorkloadType& type) {
  std::string is_new = "request.operation == 'CREATE'";
  if (type.is_batch_job()) is_new = "object.kind == 'CronJob' || " + is_new;
  const std::string labelled = cel_is_labelled(type, "variables.labels");
  std::string asks = "variables.labelled";
  if (type.started_by_kueue) asks += " && !(" + has_key("variables.labels", queue_label) + ")";
  return json::array(
      {core::named("job", requested_job(type)), core::named("isNew", is_new),
       core::named("labels", "variables.job.?metadata.?labels.orValue({})"),
       core::named("notes", "variables.job.?metadata.?annotations.orValue({})"),
       core::named("oldNotes", "dyn(oldObject).metadata.?annotations.orValue({})"), core::named("labelled", labelled),
       core::named("asks", asks), core::named("idle", cel_is_idle("variables.job", type.hold)),
       core::named("wasIdle", cel_is_idle(old_object, type.hold)),
       core::named("keepsClaims", old_annotation(running_annotation) + " == dyn(oldObject).metadata.uid"),
       core::named("started", new_annotation(started_annotation) + " != " + old_annotation(started_annotation))});
}

json job_check(const std::string& all_is_well, std::string message) {
  // The API server refuses a policy with a line break in a message.
  std::ranges::replace_if(message, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return {{"expression", all_is_well}, {"message", std::move(message)}};
}

std::string hold_setting(const WorkloadType& type) {
  return type.hold.path + ": " + to_string(type.hold.value);
}

bool is_built_in(const WorkloadType& type) {
  return std::ranges::contains(built_in_types(), type.resource, &WorkloadType::resource);
}

/// The result has a space in front.
std::string flags_for(const WorkloadType& type) {
  if (is_always_on(type)) return {};
  return is_built_in(type) ? " --workloads " + type.singular : " --workload-types FILE";
}

void check_creation(const WorkloadType& type, json& checks) {
  const std::string not_new_or = "!variables.asks || !variables.isNew || ";
  const auto advice = [&type](const char* prefix) {
    return fmt::format(
        "this {} has a label that makes it wait for its turn: set {}{}. Konductor starts it when its claims are "
        "granted. If you cannot set that field, see docs/impose.md, \"Limit Pods that you cannot edit\"",
        type.kind, prefix, hold_setting(type));
  };
  // The API server reports only the first check that fails, so the special case of a restored object comes first.
  checks.push_back(job_check(
      fmt::format("{}variables.idle || !({})", not_new_or, has_key("variables.labels", restored_label)),
      fmt::format("this {} was restored as it ran, and would start without waiting for its turn. Restore it with {}: "
                  "give `velero restore create --resource-modifier-configmap` the rules that `konductor manifests "
                  "--jobs velero{}` prints. See docs/backup.md",
                  type.kind, hold_setting(type), flags_for(type))));
  checks.push_back(job_check(not_new_or + "variables.idle", advice("")));
  if (type.is_batch_job()) {
    // The policy of Jobs also checks CronJobs. A CronJob passes if job_suspension() will suspend its Jobs, and its
    // message names the field in the Job template.
    checks.back()["expression"] =
        fmt::format("{}variables.idle || object.kind == 'CronJob' && {}", not_new_or,
                    has_key("object.metadata.?annotations.orValue({})", suspends_jobs_annotation));
    checks.back()["messageExpression"] = fmt::format(
        "object.kind == 'CronJob' ? {} : {}", core::cel_text(advice("spec.jobTemplate.")), core::cel_text(advice("")));
    checks.back().erase("message");
  }
  for (const auto& rule : type.required)
    checks.push_back(job_check(not_new_or + cel_matches_any("variables.job", {&rule, 1}),
                               fmt::format("this {} cannot wait for its turn: {}", type.kind, describe_rule(rule))));
}

/// Only `konductor jobs` may start an object. The policy recognizes its write by a change of the started_annotation.
void check_start(const WorkloadType& type, json& checks) {
  const auto& hold = type.hold;
  const auto change = is_present(hold.start) ? hold.path + ": " + to_string(hold.start) : "this change of " + hold.path;
  const std::string no_early_start =
      "!variables.asks || variables.isNew || !variables.wasIdle || variables.idle || variables.started || "
      "variables.keepsClaims";
  // The general check below refuses a graceful cancel too. This check comes first to give a more exact message.
  if (const auto& graceful = hold.graceful; !graceful.values.empty()) {
    const MatchRule is_graceful{MatchRule::Source::field, hold.path, graceful.values};
    checks.push_back(job_check(
        no_early_start + " || !" + cel_matches_any("variables.job", {&is_graceful, 1}),
        fmt::format("this {0} waits for its turn, and a graceful cancel would start it too early: its cleanup would "
                    "run, in {1} or in what it refers to. To end it without a Pod, set {2}: {3}",
                    type.kind, graceful.cleanup, hold.path, to_string(hold.cancel))));
  }
  checks.push_back(job_check(
      no_early_start,
      fmt::format("this {} waits for its turn, and {} would start it too early. Keep {} in your manifest. To start it "
                  "at once, remove its label too",
                  type.kind, change, hold_setting(type))));
}

/// Only `konductor jobs` may remove its name from Kueue's annotation, and nobody may add the name again.
void check_queue(const WorkloadType& type, json& checks) {
  if (!type.started_by_kueue) return;
  checks.push_back(job_check(
      fmt::format("!variables.labelled || variables.asks || variables.isNew || variables.started || !{} || {}",
                  cel_kueue_waits("variables.oldNotes"), cel_kueue_waits("variables.notes")),
      fmt::format("this {} waits for its turn, and this change would let Kueue start it too early. Keep {} in the "
                  "annotation {}. To start it at once, remove its label of Konductor too",
                  type.kind, admission_name, admission_annotation)));
  // Kueue's webhook would refuse this too, but its message names no fix.
  checks.push_back(job_check(
      fmt::format(
          "!variables.labelled || variables.asks || variables.isNew || !variables.keepsClaims || {} || !{} || {}",
          cel_kueue_waits("variables.oldNotes"), cel_kueue_waits("variables.notes"), is_argo_cd_diff),
      fmt::format("this {} has had its turn, so Konductor has removed {} from the annotation {}. Kueue allows no way "
                  "back. If a tool applies the manifest again, let it ignore this annotation: see docs/gitops.md",
                  type.kind, admission_name, admission_annotation)));
}

/// Applying the original manifest again must not suspend a running object by accident.
/// A user who does mean to suspend the object also sets the stop_annotation.
void check_stop(const WorkloadType& type, json& checks) {
  if (!type.hold.ends_pods) return;
  checks.push_back(job_check(
      fmt::format("!variables.asks || variables.isNew || variables.wasIdle || !({}) || {} || {} || {}",
                  cel_has_value("variables.job", type.hold.path, type.hold.value),
                  has_key("variables.notes", stop_annotation), cel_matches_any(old_object, type.finished),
                  is_argo_cd_diff),
      fmt::format("this {} is running, and {} would kill its Pods. If you mean it, also set the annotation {}",
                  type.kind, hold_setting(type), stop_annotation)));
}

void check_annotations(const std::vector<AnnotationCheck>& annotations, const std::string& is_exempt, json& checks) {
  for (const auto& annotation : annotations)
    checks.push_back(
        job_check(fmt::format("!variables.isNew || {} || {}", is_exempt, annotation.passes), annotation.message));
}

void check_units(Kinds kinds, const WorkloadType& type, json& checks) {
  const auto& count = type.pods.count;
  const bool countable = !count.product.empty();
  // CEL: the object has asked for one unit for each Pod, in an item of its for_annotation or in one of `units`.
  std::string for_each_pod = fmt::format("{}.contains('={}')", old_annotation(for_annotation), one_for_each_pod);
  std::set<std::string> units;  // the keys of the annotations that give a number of units
  for (const auto& kind : kinds)
    if (!kind.units_field.empty()) units.insert(jobs::prefix + kind.units_field);
  for (const auto& name : units) {
    check_annotations(units_checks(name, {&type, 1}), "!variables.asks", checks);
    for_each_pod += " || " + old_annotation(name) + " == " + core::cel_text(one_for_each_pod);
  }
  if (!countable) return;
  const auto forbid_raise = [&](const std::string& fields, const std::string& now, const std::string& before) {
    checks.push_back(job_check(
        fmt::format("!variables.asks || variables.isNew || (variables.wasIdle && !variables.keepsClaims) || !({}) || "
                    "{} <= {}",
                    for_each_pod, now, before),
        fmt::format("{} cannot be raised while this {} runs: it holds one unit for each Pod that it started with",
                    fields, type.kind)));
  };
  forbid_raise(fmt::to_string(fmt::join(count.product, " and ")), cel_pod_count("variables.job", count),
               cel_pod_count(old_object, count));
  if (!type.is_batch_job()) return;
  // A Job asks for no more units than it has completions, and those of an Indexed Job can change.
  const auto at_once = [&count](const char* job) {
    return fmt::format("[{0}, int({1}.spec.?completions.orValue({0}))].min()", cel_pod_count(job, count), job);
  };
  forbid_raise("spec.completions", at_once("variables.job"), at_once(old_object));
}

}  // namespace

std::vector<std::string> label_keys(Kinds kinds) {
  std::vector<std::string> keys = {wait_label};
  for (const auto& kind : core::sorted_by_name(kinds))
    for (const auto& name : label_names_of(kind)) keys.push_back(jobs::prefix + name);
  return keys;
}

std::string cel_is_labelled(const WorkloadType& type, const std::string& labels) {
  return cel_asks(labels) + (type.skip_if_label.empty() ? "" : " && !" + has_any(labels, type.skip_if_label));
}

json cron_job_rule() {
  return core::resource_rule({"batch", "v1", "cronjobs"}, {"CREATE", "UPDATE"});
}

json workload_rules(std::span<const WorkloadType> types) {
  json rules = json::array();
  for (const auto& type : types) {
    if (type.is_batch_job()) rules.push_back(cron_job_rule());
    rules.push_back(core::resource_rule(type.resource, {"CREATE", "UPDATE"}));
  }
  return match_constraints_for(std::move(rules));
}

std::string manifest_name(const WorkloadType& type) {
  return type.is_batch_job() ? "konductor-jobs" : "konductor-jobs-" + kube::to_string(type.resource);
}

std::vector<json> job_guards(Kinds kinds, const WorkloadType& type) {
  // The garbage collector changes the finalizers of objects that it deletes. Nothing may stop it.
  json conditions = json::array({core::named("stays", "!dyn(object).metadata.?deletionTimestamp.hasValue()")});
  json checks = json::array();
  check_creation(type, checks);
  check_start(type, checks);
  check_queue(type, checks);
  check_stop(type, checks);
  check_units(kinds, type, checks);
  // job_checks() covers the built-in types.
  if (!is_built_in(type))
    check_annotations(annotation_checks(kinds, {&type, 1}),
                      fmt::format("!variables.labelled || {}", cel_has_controller), checks);
  const auto name = manifest_name(type);
  return core::with_binding(name,
                            {{"failurePolicy", "Fail"},
                             {"matchConstraints", workload_rules({&type, 1})},
                             {"matchConditions", std::move(conditions)},
                             {"variables", job_variables(type)},
                             {"validations", std::move(checks)}},
                            "Deny");
}

std::vector<json> plugin_job_guards(Kinds kinds, const WorkloadType& type) {
  auto keys = label_keys(kinds);
  std::erase(keys, wait_label);
  auto objects = job_guards(kinds, type);
  objects.front()["spec"]["matchConditions"].push_back(
      core::named("asks-this-plugin", has_any("(" + requested_job(type) + ").?metadata.?labels.orValue({})", keys)));
  return core::of_plugin(kinds.front(), std::move(objects));
}

}  // namespace konductor::jobs
