#include "gate/readiness.hpp"

#include "gate/reasons.hpp"
#include "gate/short_form.hpp"
#include "gate/status_checks.hpp"
#include "gate/status_parts.hpp"
#include "gate/well_known.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <initializer_list>
#include <limits>
#include <optional>

// evaluate_readiness(), at the end of this file, chooses the rules for an object. A well-known custom type has its
// TypeRow, and most other types pass evaluate_generic_rules() first. Then Kubernetes' workloads have a function each,
// and any other object is judged by its condition Ready, or else by evaluate_without_ready().
namespace konductor::gate {
namespace {

/// The built-in API groups whose name has a dot. Other groups that end in k8s.io come from CRDs.
constexpr std::string_view dotted_groups =
    "admissionregistration.k8s.io apiextensions.k8s.io apiregistration.k8s.io certificates.k8s.io coordination.k8s.io "
    "discovery.k8s.io flowcontrol.apiserver.k8s.io networking.k8s.io node.k8s.io rbac.authorization.k8s.io "
    "resource.k8s.io scheduling.k8s.io storage.k8s.io";

/// For a type without the condition Ready, these conditions and phases are signs of readiness.
constexpr const char* ready_conditions[] = {"Available", "Healthy",    "Succeeded", "Complete",
                                            "Completed", "Programmed", "Accepted"};
constexpr std::string_view ready_phases = "Ready Healthy Available Active Bound Succeeded Complete Completed";

/// A count in a workload's status, and what it must reach.
struct Stage {
  std::string_view field;
  std::int64_t wanted;
  std::string_view adjective;  // for the message "not all Pods are ADJECTIVE"
};

std::optional<Finding> first_unfinished(const Object& workload, std::initializer_list<Stage> stages) {
  for (const auto& [field, wanted, adjective] : stages) {
    const std::int64_t reached = workload.number(field).value_or(0);
    if (reached >= wanted) continue;
    return after_colon({Outcome::unmet,
                        "not all Pods are " + std::string(adjective) +
                            workload.if_shown(" (" + std::to_string(reached) + " of " + std::to_string(wanted) + ")")});
  }
  return std::nullopt;
}

std::int64_t replicas_of(const Object& workload) {
  return workload.number("spec.replicas").value_or(1);
}

/// The last check of a rollout, after all new Pods exist and are ready.
Finding rolled_out(const Object& workload) {
  if (workload.number("status.replicas").value_or(0) > replicas_of(workload))
    return after_colon({Outcome::unmet, "old Pods are still there"});
  return {Outcome::met, " is rolled out"};
}

Finding evaluate_deployment(const Object& deployment) {
  const StatusCondition progressing = deployment.condition("Progressing");
  if (progressing.reason == "ProgressDeadlineExceeded")
    return {Outcome::never, " has failed" + deployment.because(progressing)};
  const auto all = replicas_of(deployment);
  const auto unfinished = first_unfinished(deployment, {{"status.replicas", all, "created"},
                                                        {"status.updatedReplicas", all, "updated"},
                                                        {"status.readyReplicas", all, "ready"},
                                                        {"status.availableReplicas", all, "available"}});
  Finding finding = unfinished.value_or(rolled_out(deployment));
  if (finding.outcome != Outcome::met) {
    const StatusCondition failure = deployment.condition("ReplicaFailure");
    if (progressing.reason == "DeploymentPaused") finding.why += ", and it is paused";
    if (failure.is_true()) finding.why += deployment.because(failure);
    return finding;
  }
  // The controller writes no condition Progressing for a Deployment without a deadline.
  constexpr std::int64_t no_deadline = std::numeric_limits<std::int32_t>::max();
  const bool has_deadline = deployment.number("spec.progressDeadlineSeconds").value_or(no_deadline) != no_deadline;
  const bool has_progressed = progressing.is_true() && progressing.reason == "NewReplicaSetAvailable";
  const bool is_complete = !has_deadline || has_progressed;
  if (is_complete && deployment.condition("Available").is_true()) return finding;
  return after_colon({Outcome::unmet, "its rollout is not over" + deployment.because(progressing)});
}

Finding evaluate_stateful_set(const Object& set) {
  const auto all = replicas_of(set);
  if (auto finding =
          first_unfinished(set, {{"status.replicas", all, "created"}, {"status.readyReplicas", all, "ready"}}))
    return std::move(*finding);
  // With OnDelete the controller updates no Pod by itself. With a partition, it leaves that many Pods as they are.
  if (set.text("spec.updateStrategy.type") == "OnDelete") return rolled_out(set);
  if (const auto partition = set.number("spec.updateStrategy.rollingUpdate.partition"))
    return first_unfinished(set, {{"status.updatedReplicas", all - *partition, "updated"}}).value_or(rolled_out(set));
  if (set.text("status.currentRevision") != set.text("status.updateRevision"))
    return after_colon({Outcome::unmet, "not all Pods are updated"});
  return first_unfinished(set, {{"status.currentReplicas", all, "updated"}}).value_or(rolled_out(set));
}

Finding evaluate_daemon_set(const Object& set) {
  const auto all = set.number("status.desiredNumberScheduled").value_or(0);
  return first_unfinished(set, {{"status.currentNumberScheduled", all, "created"},
                                {"status.updatedNumberScheduled", all, "updated"},
                                {"status.numberReady", all, "ready"},
                                {"status.numberAvailable", all, "available"}})
      .value_or(Finding{Outcome::met, " is rolled out"});
}

Finding evaluate_replica_set(const Object& set) {
  if (const StatusCondition failure = set.condition("ReplicaFailure"); failure.is_true())
    return {Outcome::unmet, " cannot create or delete Pods" + set.because(failure)};
  const auto all = replicas_of(set);
  return first_unfinished(set, {{"status.fullyLabeledReplicas", all, "created"},
                                {"status.readyReplicas", all, "ready"},
                                {"status.availableReplicas", all, "available"}})
      .value_or(rolled_out(set));
}

Finding evaluate_crd(const Object& definition) {
  for (const StatusCondition& condition : definition.conditions()) {
    const bool is_established = condition.type == "Established";
    if (is_established && condition.is_true()) return {Outcome::met, " is established", condition.since};
    // Established is also False during a normal installation. That is no failure.
    const bool is_decisive = condition.type == "NamesAccepted" || (is_established && condition.reason != "Installing");
    if (is_decisive && condition.status == "False")
      return {Outcome::never, " has failed" + definition.because(condition)};
  }
  return {Outcome::unmet, " is not established yet"};
}

bool is_built_in(const Object& object) {
  return !object.group().contains('.') || is_one_of(dotted_groups, object.group());
}

/// Returns whether a state clearly means unfinished or failed: InProgress, in_progress or CreateFailed. Such a state
/// outweighs a condition such as Available. Running does not, because many services mean "ready" by it.
bool denies_readiness(std::string_view state) {
  constexpr std::string_view states =
      "New Requested Queued Submitted Scheduling Initializing Starting Preparing Creating Provisioning Installing "
      "Deploying "
      "Progressing Processing Reconciling Updating Upgrading Restarting Restoring Retrying Suspended Completing "
      "Finalizing Aborting Cancelling Terminating Deleting Unknown NotReady Unavailable Unhealthy Degraded "
      "Aborted Canceled Cancelled Terminated TimedOut Invalid Rejected";
  constexpr std::string_view affixes[] = {"pending", "waiting", "inprogress", "failed", "failing", "failure", "error"};
  std::string letters;
  for (const char c : state)
    if (const auto code = static_cast<unsigned char>(c); std::isalpha(code) != 0)
      letters += static_cast<char>(std::tolower(code));
  // These two states contain an affix, but do not mean a failure.
  if (letters == "noerror" || letters == "failedover") return false;
  const auto has = [&](std::string_view affix) { return letters.starts_with(affix) || letters.ends_with(affix); };
  return is_one_of(states, letters) || std::ranges::any_of(affixes, has);
}

std::optional<Finding> find_readiness_problem(const Object& object) {
  for (const char* type : {"NotReady", "Failed", "Error"})
    if (const StatusCondition condition = object.condition(type); condition.is_true())
      return after_colon({Outcome::unmet, condition.type + " is True" + object.because(condition)});
  for (const char* type : ready_conditions) {
    const Check check{.target = Check::Target::condition, .type = type, .value = "True"};
    const StatusCondition condition = object.condition(type);
    if (condition.is_stale) return stale_status(object);
    if (!condition.type.empty() && !condition.is_true())
      return after_colon({Outcome::unmet, condition.type + " is " + condition.status + object.because(condition)});
    // A Gateway API object that lacks the condition may have it for each of its parts.
    auto parts = condition.type.empty() ? evaluate_parts(check, object) : std::nullopt;
    if (parts && parts->outcome != Outcome::met) return parts;
  }
  if (is_built_in(object)) return std::nullopt;
  for (const std::string_view field : state_fields)
    if (const std::string state = object.text(field); denies_readiness(state))
      return after_colon(
          {Outcome::unmet, std::string(field) + " says that it is not ready" + object.if_shown(": " + state)});
  return std::nullopt;
}

std::optional<Finding> find_sign_of_readiness(const Object& object) {
  const std::string phase = observed_phase(object);
  for (const std::string_view type : ready_conditions) {
    // If a type has phases, the accepted work may still be under way.
    if (type == "Accepted" && !phase.empty()) continue;
    const Check check{.target = Check::Target::condition, .type = std::string(type), .value = "True"};
    if (Finding finding = evaluate_status_condition(check, object); finding.outcome == Outcome::met) return finding;
  }
  if (phase.empty() || !is_one_of(ready_phases, phase)) return std::nullopt;
  return Finding{Outcome::met, " is ready" + object.if_shown(": its phase is " + phase)};
}

/// Evaluates an object that has no condition Ready. kstatus calls all such objects ready; a Gate is stricter.
Finding evaluate_without_ready(const Object& object) {
  const bool has_status = object.seen().has_status != 0;
  if (object.seen().type_has_status != 0 && !has_status) return {Outcome::unmet, " has no status yet"};
  if (auto finding = find_readiness_problem(object)) return std::move(*finding);
  if (is_built_in(object)) return {Outcome::met, " is ready"};
  // A type that holds only configuration never gets a status.
  if (!has_status)
    return {.outcome = Outcome::met,
            .why = " counts as ready only because it exists: write =Exists, or name what you mean",
            .is_guess = true};
  if (auto finding = find_sign_of_readiness(object)) return std::move(*finding);
  // This is no error, because the controller may add the condition Ready later.
  return {.outcome = Outcome::unmet,
          .why = " does not say that it is ready" +
                 object.if_shown(prefixed("; its phase is ", observed_phase(object))) + object.listed_conditions(),
          .advice =
              "If this type never sets the condition Ready, say what to wait for: append =PHASE, :CONDITION, "
              ":{PATH}=VALUE or =Exists to the object's name"};
}

std::optional<Finding> evaluate_generic_rules(const Object& object) {
  if (object.is_deleting()) return being_deleted();
  const auto generation = object.number("metadata.generation");
  const auto observed = object.number("status.observedGeneration");
  if (generation && observed && *generation != *observed) return stale_status(object);
  for (const StatusCondition& condition : object.conditions()) {
    if (!condition.is_true()) continue;
    if (condition.type == "Reconciling")
      return Finding{Outcome::unmet, " is being reconciled" + object.because(condition)};
    if (condition.type != "Stalled") continue;
    // These reasons are temporary: they end when a plugin is upgraded or reinstalled.
    if (condition.reason == unknown_field_reason || condition.reason == no_plugin_reason)
      return Finding{Outcome::unmet, " is stalled" + object.because(condition)};
    if (condition.is_stale) return stale_status(object);
    return Finding{Outcome::never, " is stalled" + object.because(condition)};
  }
  return std::nullopt;
}

}  // namespace

bool means_readiness(const Check& check, const Object& object) {
  if (check.target == Check::Target::readiness) return true;
  // For a type with a row, a failOn check is taken literally.
  if (object.runs_to_completion() && !check.is_fail_on) {
    // Argo Workflows sets the condition Completed after a failure too, so that does not mean success.
    const bool means_any_end = !check.type.empty() && equals_ignore_case(check.type, object.row()->any_end);
    return check.may_mean_ready() || (check.may_mean_success() && !means_any_end);
  }
  const bool has_no_ready = object.row() != nullptr && !check.is_fail_on && object.condition("Ready").type.empty();
  return check.may_mean_ready() && (is_built_in(object) || has_no_ready);
}

Finding evaluate_readiness(const Object& object) {
  const Check ready{.target = Check::Target::condition, .type = "Ready", .value = "True"};
  if (object.is("batch", "CronJob"))
    return after_colon({Outcome::unmet, std::string(cron_job_never_ends), {}, invalid_condition});
  if (object.is("", "Pod Node")) return evaluate_status_condition(ready, object);
  if (object.row() != nullptr) return evaluate_by_row(*object.row(), object);
  if (auto finding = evaluate_generic_rules(object)) return std::move(*finding);

  const bool counts_replicas = object.is("apps", "ReplicaSet") || object.is("", "ReplicationController");
  const bool is_workload = counts_replicas || object.is("apps", "Deployment StatefulSet DaemonSet");
  if (is_workload && !object.number("status.observedGeneration")) return stale_status(object);
  if (counts_replicas) return evaluate_replica_set(object);
  if (object.is("apps", "Deployment")) return evaluate_deployment(object);
  if (object.is("apps", "StatefulSet")) return evaluate_stateful_set(object);
  if (object.is("apps", "DaemonSet")) return evaluate_daemon_set(object);
  if (object.is("apiextensions.k8s.io", "CustomResourceDefinition")) return evaluate_crd(object);
  if (object.is("", "PersistentVolumeClaim")) {
    if (object.text("status.phase") == "Bound") return {Outcome::met, " is bound"};
    return {Outcome::unmet, " is not bound"};
  }

  if (object.condition("Ready").type.empty()) return evaluate_without_ready(object);
  return evaluate_status_condition(ready, object);
}

}  // namespace konductor::gate
