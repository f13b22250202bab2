#include "jobs/manifests/job_suspension.hpp"

#include "core/manifests/admission.hpp"
#include "jobs/manifests/hint_parts.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/workload_cel.hpp"
#include "jobs/workloads/keys.hpp"
#include "kube/values/resource.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <fmt/format.h>
#include <ranges>
#include <string>
#include <variant>
#include <vector>

// Builds up to three mutating policies for a type:
// - The suspend_policy suspends a new object that has a label of Konductor.
// - The keep_policy undoes an update that would suspend a started object, as when its manifest is applied again. A user
//   who does mean to suspend the object also sets the stop_annotation.
// - The cron_policy, only for Jobs, marks a CronJob, so that the validating policy accepts a Job template that is not
//   suspended.
namespace konductor::jobs {
namespace {

using nlohmann::json;

constexpr const char* keep_policy = "konductor-jobs-keep";
constexpr const char* cron_policy = "konductor-jobs-cron";

constexpr const char* own_labels = "object.metadata.?labels.orValue({})";

struct Mutation {
  std::string name;  // of the policy and of its binding
  json rule;
  json conditions;
  json patch;
};

/// All policies use JSON patches. An ApplyConfiguration merges the whole object by its schema. So it would refuse a Job
/// that sets an environment variable twice, which Kubernetes accepts.
json json_patch(const std::string& expression) {
  return {{"patchType", "JSONPatch"}, {"jsonPatch", {{"expression", expression}}}};
}

/// CEL: a list with one patch, which sets the field at the JSON pointer `path`. `value` is CEL too.
std::string set_field(const std::string& path, const std::string& value) {
  return fmt::format("[JSONPatch{{op: 'add', path: {}, value: {}}}]", core::cel_text(path), value);
}

std::string only_if(const std::string& condition, const std::string& patches) {  // CEL
  return fmt::format("({} ? {} : [])", condition, patches);
}

/// Returns the patch that gives the hold this value, and creates the missing parents of that field. For an absent value
/// the patch removes the field.
json set_hold(const WorkloadType::Hold& hold, const FieldValue& value) {
  std::string parents;        // CEL: the patches that create the parents, each followed by " + "
  std::size_t next_part = 0;  // the offset of the next part in hold.path
  json::json_pointer pointer;
  for (const auto part : std::views::split(hold.path, '.')) {
    if (next_part > 0) {
      const std::string parent_path = hold.path.substr(0, next_part - 1);
      const std::string parent_is_absent = cel_has_value("dyn(object)", parent_path, FieldValue{});
      parents += only_if(parent_is_absent, set_field(pointer.to_string(), "{}")) + " + ";
    }
    pointer /= std::string(part.begin(), part.end());
    next_part += part.size() + 1;
  }
  if (std::holds_alternative<std::monostate>(value))
    return json_patch(fmt::format("[JSONPatch{{op: 'remove', path: {}}}]", core::cel_text(pointer.to_string())));
  return json_patch(parents + set_field(pointer.to_string(), cel_value(value)));
}

/// CEL: the object is neither held nor cancelled in any way.
std::string may_run(const std::string& object, const WorkloadType::Hold& hold) {
  MatchRule is_stopped{MatchRule::Source::field, hold.path, hold.graceful.values};
  is_stopped.values.push_back(hold.value);
  if (!std::holds_alternative<std::monostate>(hold.cancel)) is_stopped.values.push_back(hold.cancel);
  return "!" + cel_matches_any(object, {&is_stopped, 1});
}

std::string has_annotation(const char* object, const char* key) {  // CEL
  return fmt::format("{} in {}.metadata.?annotations.orValue({{}})", core::cel_text(key), object);
}

std::string is_not_of_kueue(const std::string& labels) {  // CEL
  return fmt::format("!({} in {})", core::cel_text(queue_label), labels);
}

json asks(const WorkloadType& type, const std::string& labels) {
  return core::named("asks",
                     cel_is_labelled(type, labels) + (type.started_by_kueue ? " && " + is_not_of_kueue(labels) : ""));
}

/// The conditions for a write that suspends a started object by accident: its manifest is applied again.
json is_applied_again(const std::string& is_suspended_now) {
  return json::array({core::named("started", has_annotation("oldObject", started_annotation)),
                      core::named("again", is_suspended_now),
                      core::named("not-meant", "!(" + has_annotation("object", stop_annotation) + ")")});
}

/// CEL: the write takes away the podReplacementPolicy that `konductor jobs` has set, and no annotation allows that. The
/// started_annotation of a Job without claims begins with "at-". Konductor sets no policy for such a Job.
std::string resets_replacement_policy(const WorkloadType& job) {
  const auto annotation = [](const char* object, const char* key) {
    return fmt::format("{}.metadata.?annotations[?{}].orValue('')", object, core::cel_text(key));
  };
  return fmt::format(
      "oldObject.spec.?podReplacementPolicy.orValue('') == 'Failed' && "
      "object.spec.?podReplacementPolicy.orValue('') != 'Failed' && !{}.startsWith('at-') && "
      "{}.trim().lowerAscii() != 'terminatingorfailed' && !{}",
      annotation("oldObject", started_annotation), annotation("object", replacement_annotation),
      cel_matches_any("dyn(oldObject)", job.finished));
}

/// Keeps what `konductor jobs` has written at the start of a Job, when the Job's manifest is applied again.
Mutation keep_started_job(const WorkloadType& job) {
  const std::string suspends =
      fmt::format("object.spec.?suspend.orValue(false) && !oldObject.spec.?suspend.orValue(false) && !({}) && {}",
                  has_annotation("object", stop_annotation), is_not_of_kueue(own_labels));
  const std::string resets = resets_replacement_policy(job);
  return {keep_policy, core::resource_rule(job.resource, json::array({"UPDATE"})),
          json::array({core::named("started", has_annotation("oldObject", started_annotation)),
                       core::named("again", fmt::format("{} || {}", suspends, resets))}),
          json_patch(fmt::format("{} + {}", only_if(suspends, set_field("/spec/suspend", "false")),
                                 only_if(resets, set_field("/spec/podReplacementPolicy", "'Failed'"))))};
}

std::vector<Mutation> mutations_of_jobs(const WorkloadType& job) {
  const json::json_pointer annotations("/metadata/annotations");
  const std::string mark_cron_job =
      only_if("size(object.metadata.?annotations.orValue({})) == 0", set_field(annotations.to_string(), "{}")) + " + " +
      set_field((annotations / suspends_jobs_annotation).to_string(), "'true'");
  return {{suspend_policy, core::resource_rule(job.resource, json::array({"CREATE"})),
           json::array({asks(job, own_labels)}), json_patch(set_field("/spec/suspend", "true"))},
          keep_started_job(job),
          // A `suspend` in the template would outlast the label, and then no Job of the CronJob would ever start.
          {cron_policy, cron_job_rule(),
           json::array({asks(job, "(" + cel_job_labels("dyn(object).spec.jobTemplate") + ")")}),
           json_patch(mark_cron_job)}};
}

std::vector<Mutation> mutations_of_custom_type(const WorkloadType& type) {
  const auto& hold = type.hold;
  const auto suffix = "-" + kube::to_string(type.resource);
  std::vector<Mutation> mutations = {
      {suspend_policy + suffix, core::resource_rule(type.resource, json::array({"CREATE"})),
       json::array({asks(type, own_labels), core::named("may-run", may_run("dyn(object)", hold))}),
       set_hold(hold, hold.value)}};
  // Users pause a started object of such a type on purpose, so there is no keep_policy.
  if (!hold.ends_pods) return mutations;
  json keep_conditions =
      is_applied_again(cel_has_value("dyn(object)", hold.path, hold.value) + " && " + may_run("dyn(oldObject)", hold));
  keep_conditions.push_back(asks(type, own_labels));
  // If a finished object can run again, `konductor jobs` itself suspends it. The policy must not undo that write.
  if (type.can_restart)
    keep_conditions.push_back(core::named("not-finished", "!" + cel_matches_any("dyn(oldObject)", type.finished)));
  mutations.push_back({keep_policy + suffix, core::resource_rule(type.resource, json::array({"UPDATE"})),
                       keep_conditions, set_hold(hold, hold.start)});
  return mutations;
}

}  // namespace

std::vector<json> job_suspension(const WorkloadType& type) {
  std::vector<json> all;
  const auto mutations = type.is_batch_job() ? mutations_of_jobs(type) : mutations_of_custom_type(type);
  for (const auto& mutation : mutations) {
    auto objects = core::mutating_with_binding(mutation.name,
                                               {{"matchConstraints", {{"resourceRules", json::array({mutation.rule})}}},
                                                {"matchConditions", mutation.conditions},
                                                {"failurePolicy", "Fail"},
                                                {"mutations", json::array({mutation.patch})}});
    if (!type.is_batch_job()) {
      // The policy never reads its parameter, and acts only while the parameter exists. The parameter is the binding of
      // the type's job_guards(), because each way to turn a type on installs that binding, but not always a role.
      objects.front()["spec"]["paramKind"] = {{"apiVersion", "admissionregistration.k8s.io/v1"},
                                              {"kind", "ValidatingAdmissionPolicyBinding"}};
      objects.back()["spec"]["paramRef"] = {{"name", manifest_name(type)}, {"parameterNotFoundAction", "Allow"}};
    }
    all.append_range(objects);
  }
  if (type.is_batch_job()) all.push_back(announcing_role(suspend_policy));
  return all;
}

}  // namespace konductor::jobs
