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

// A comment with "CEL:" describes a CEL string. A type's `hold` is the field that suspends it, such as spec.suspend.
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

json apply_configuration(const std::string& expression) {
  return {{"patchType", "ApplyConfiguration"}, {"applyConfiguration", {{"expression", expression}}}};
}

/// Gives the hold this value, and creates its missing parents. An ApplyConfiguration could not remove a field, and its
/// names are CEL identifiers.
json set_hold(const WorkloadType::Hold& hold, const FieldValue& value) {
  std::string parents;
  std::size_t end = 0;
  json::json_pointer pointer;
  for (const auto part : std::views::split(hold.path, '.')) {
    if (end > 0)
      parents += fmt::format("({} ? [JSONPatch{{op: 'add', path: {}, value: {{}}}}] : []) + ",
                             cel_has_value("dyn(object)", hold.path.substr(0, end - 1), {}),
                             core::cel_text(pointer.to_string()));
    pointer /= std::string(part.begin(), part.end());
    end += part.size() + 1;
  }
  const auto path = core::cel_text(pointer.to_string());
  const auto patch =
      std::holds_alternative<std::monostate>(value)
          ? fmt::format("[JSONPatch{{op: 'remove', path: {}}}]", path)
          : fmt::format("{}[JSONPatch{{op: 'add', path: {}, value: {}}}]", parents, path, cel_value(value));
  return {{"patchType", "JSONPatch"}, {"jsonPatch", {{"expression", patch}}}};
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

/// A condition: these labels ask `konductor jobs` to start the object.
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

std::vector<Mutation> mutations_of_jobs(const WorkloadType& job) {
  json running = is_applied_again("object.spec.?suspend.orValue(false) && !oldObject.spec.?suspend.orValue(false)");
  running.push_back(core::named("not-of-kueue", is_not_of_kueue(own_labels)));
  return {
      {suspend_policy, core::resource_rule(job.resource, json::array({"CREATE"})), json::array({asks(job, own_labels)}),
       apply_configuration("Object{spec: Object.spec{suspend: true}}")},
      {keep_policy, core::resource_rule(job.resource, json::array({"UPDATE"})), running,
       apply_configuration("Object{spec: Object.spec{suspend: false}}")},
      // A `suspend` in the template would outlast the label, and then no Job of the CronJob would ever start.
      {cron_policy, cron_job_rule(), json::array({asks(job, "object.spec.jobTemplate.?metadata.?labels.orValue({})")}),
       apply_configuration(fmt::format("Object{{metadata: Object.metadata{{annotations: {{{}: 'true'}}}}}}",
                                       core::cel_text(suspends_jobs_annotation)))}};
}

std::vector<Mutation> mutations_of_custom_type(const WorkloadType& type) {
  const auto& hold = type.hold;
  const auto suffix = "-" + kube::to_string(type.resource);
  std::vector<Mutation> mutations = {
      {suspend_policy + suffix, core::resource_rule(type.resource, json::array({"CREATE"})),
       json::array({asks(type, own_labels), core::named("may-run", may_run("dyn(object)", hold))}),
       set_hold(hold, hold.value)}};
  if (!hold.ends_pods) return mutations;  // the hold is also the way in which users pause it
  json running =
      is_applied_again(cel_has_value("dyn(object)", hold.path, hold.value) + " && " + may_run("dyn(oldObject)", hold));
  running.push_back(asks(type, own_labels));
  // `konductor jobs` itself suspends such an object after its end.
  if (type.can_restart)
    running.push_back(core::named("not-finished", "!" + cel_matches_any("dyn(oldObject)", type.finished)));
  mutations.push_back({keep_policy + suffix, core::resource_rule(type.resource, json::array({"UPDATE"})), running,
                       set_hold(hold, hold.start)});
  return mutations;
}

}  // namespace

std::vector<json> job_suspension(const WorkloadType& type) {
  std::vector<json> all;
  for (const auto& one : type.is_batch_job() ? mutations_of_jobs(type) : mutations_of_custom_type(type)) {
    auto objects =
        core::mutating_with_binding(one.name, {{"matchConstraints", {{"resourceRules", json::array({one.rule})}}},
                                               {"matchConditions", one.conditions},
                                               {"failurePolicy", "Fail"},
                                               {"mutations", json::array({one.patch})}});
    if (!type.is_batch_job()) {
      // The parameter is only a switch. Each way to turn a type on installs this binding, but not always its own role.
      objects.front()["spec"]["paramKind"] = {{"apiVersion", "admissionregistration.k8s.io/v1"},
                                              {"kind", "ValidatingAdmissionPolicyBinding"}};
      objects.back()["spec"]["paramRef"] = {{"name", manifest_name(type)}, {"parameterNotFoundAction", "Allow"}};
    }
    all.insert(all.end(), objects.begin(), objects.end());
  }
  if (type.is_batch_job()) all.push_back(announcing_role(suspend_policy));
  return all;
}

}  // namespace konductor::jobs
