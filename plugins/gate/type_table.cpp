#include "gate/type_table.hpp"

#include "gate/argo.hpp"
#include "gate/check.hpp"

#include <algorithm>

// A rule in braces is a MatchRule: {type, subject, values}.
//
// Unless a row sets `failure_wins`, an object that matches `ready` has not failed. So a rule in `failed` may also match
// a success: it then means that the run has finished without matching `ready`. The rows of Argo's Workflow, K8up and
// RayJob rely on this.
namespace konductor::gate {
namespace {

constexpr std::string_view gateway_api = "gateway.networking.k8s.io";

constexpr MatchRule has_condition(std::string_view type, std::string_view status = "True") {
  return {MatchRule::Type::condition, type, status};
}

/// Types that run to completion, and that `konductor jobs` can start. jobs/workloads/workload_types.yaml lists the same
/// types, and a test compares both tables.
std::vector<TypeRow> run_rows() {
  using enum MatchRule::Type;
  return {{.group = "jobset.x-k8s.io",
           .kinds = "JobSet",
           .is_run = true,
           .ready = {has_condition("Completed")},
           .failed = {has_condition("Failed")}},
          {.group = "tekton.dev",
           .kinds = "TaskRun PipelineRun",
           .is_run = true,
           .ready = {has_condition("Succeeded")},
           .failed = {has_condition("Succeeded", "False")}},
          {.group = "argoproj.io",
           .kinds = "Workflow",
           .is_run = true,
           .ready = {{value, "status.phase", "Succeeded"}},
           .failed = {{value, "status.phase", "Failed Error"},
                      {value, "{.metadata.labels['workflows.argoproj.io/completed']}", "true"}},
           .any_end = "Completed",
           .message = "status.message"},
          {.group = "sparkoperator.k8s.io",
           .kinds = "SparkApplication",
           .is_run = true,
           .ready = {{value, "status.applicationState.state", "COMPLETED"}},
           .failed = {{value, "status.applicationState.state", "FAILED"}},  // SUBMISSION_FAILED is retried
           .phase = "status.applicationState.state",
           .message = "status.applicationState.errorMessage"},
          {.group = "trainer.kubeflow.org",
           .kinds = "TrainJob",
           .is_run = true,
           .ready = {has_condition("Complete")},
           .failed = {has_condition("Failed")}},
          // An elastic job gets both conditions if one worker succeeds while another fails.
          {.group = "kubeflow.org",
           .kinds = "PyTorchJob",
           .is_run = true,
           .ready = {has_condition("Succeeded")},
           .failed = {has_condition("Failed")},
           .failure_wins = true},
          {.group = "kubeflow.org",
           .kinds = "MPIJob",
           .is_run = true,
           .ready = {has_condition("Succeeded")},
           .failed = {has_condition("Failed")}}};
}

std::vector<TypeRow> other_run_rows() {
  using enum MatchRule::Type;
  // FinalizingPartiallyFailed and similar phases are not terminal: PartiallyFailed follows.
  return {{.group = "velero.io",
           .kinds = "Backup Restore",
           .is_run = true,
           .ready = {{value, "status.phase", "Completed"}},
           .failed = {{value, "status.phase", "Failed PartiallyFailed FailedValidation"}},
           .message = "status.failureReason"},
          // Ready is True from the start, and Completed after either end. K8up retries other errors of a PreBackupPod.
          {.group = "k8up.io",
           .kinds = "Backup Restore Archive Check Prune",
           .is_run = true,
           .ready = {has_condition("Completed"), {reason, "Completed", "Succeeded"}},
           .failed = {has_condition("Completed"), {reason, "PreBackupPodReady", "Failed"}}},
          // Aborted is how Volcano suspends a Job, which can then be resumed.
          {.group = "batch.volcano.sh",
           .kinds = "Job",
           .is_run = true,
           .ready = {{value, "status.state.phase", "Completed"}},
           .failed = {{value, "status.state.phase", "Failed Terminated"}},
           .phase = "status.state.phase",
           .message = "status.state.message"},
          // jobStatus is that of one attempt, which may be retried. A job that was stopped is Complete too.
          {.group = "ray.io",
           .kinds = "RayJob",
           .is_run = true,
           .busy = {{value, "status.jobDeploymentStatus", "Running Retrying Suspending"}},
           .ready = {{value, "status.jobDeploymentStatus", "Complete"}, {value, "status.jobStatus", "SUCCEEDED"}},
           .failed = {{value, "status.jobStatus", "FAILED STOPPED"},
                      {value, "status.jobDeploymentStatus", "Failed ValidationFailed Complete"}},
           .phase = "status.jobDeploymentStatus",
           .message = "status.message"}};
}

/// Gateway API types never fail for good: a rejection ends when the Gateway, Service or certificate is created.
std::vector<TypeRow> gateway_rows() {
  using enum MatchRule::Type;
  const MatchRule refused{part, "Accepted", "False"};
  const MatchRule unresolved{part, "ResolvedRefs", "False"};
  const MatchRule unprogrammed{part, "Programmed", "False Unknown"};
  return {
      {.group = gateway_api, .kinds = "GatewayClass", .ready = {has_condition("Accepted")}},
      {.group = gateway_api,
       .kinds = "Gateway ListenerSet",
       .busy =
           {refused, unresolved, {part, "Conflicted", "True"}, unprogrammed, has_condition("ResolvedRefs", "False")},
       .ready = {has_condition("Accepted"), has_condition("Programmed")}},
      {.group = gateway_api,
       .kinds = "HTTPRoute GRPCRoute TLSRoute TCPRoute UDPRoute",
       .busy = {refused, unresolved, {part, "PartiallyInvalid", "True"}, unprogrammed},
       .ready = {has_condition("Accepted")}},
      {.group = gateway_api,
       .kinds = "BackendTLSPolicy",
       .busy = {refused, {part, "ResolvedRefs", "False Unknown"}, unprogrammed},
       .ready = {has_condition("Accepted")}},
      {.group = gateway_api, .kinds = "ReferenceGrant"}};  // it has no status
}

std::vector<TypeRow> all_rows() {
  std::vector<TypeRow> all;
  for (const auto& rows : {run_rows(), other_run_rows(), argo_rows(), gateway_rows()}) all.append_range(rows);
  return all;
}

}  // namespace

const TypeRow* row_of(std::string_view group, std::string_view kind) {
  static const std::vector<TypeRow> rows = all_rows();
  const auto row = std::ranges::find_if(
      rows, [&](const TypeRow& candidate) { return candidate.group == group && is_one_of(candidate.kinds, kind); });
  return row == rows.end() ? nullptr : &*row;
}

}  // namespace konductor::gate
