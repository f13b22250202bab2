#include "kondctl/why/graph/pod_facts.hpp"

#include "core/decision/description.hpp"
#include "jobs/claims/imposed_limits.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/commands/command_line.hpp"
#include "kondctl/edits/primitive_edit.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/annotation.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <utility>

namespace konductor::kondctl {
namespace {

using core::Action;
using kube::text_at;
using nlohmann::json;

const json& list_at(const json& object, std::string_view path) {
  static const json none = json::array();
  const json* list = kube::find_path(object, path);
  return list != nullptr && list->is_array() ? *list : none;
}

std::optional<std::vector<std::string>> kondctl_arguments(const json& container) {
  std::vector<std::string> arguments;
  for (const char* list : {"command", "args"})
    for (const json& argument : list_at(container, list)) arguments.push_back(text_at(argument, ""));
  const bool has_command = !list_at(container, "command").empty();
  const std::string& path = has_command ? arguments.front() : text_at(container, "image");
  const std::string file = path.substr(path.rfind('/') + 1);  // of the program, or "IMAGE:TAG"
  if (file.substr(0, file.find_first_of(":@")) != "kondctl") return std::nullopt;
  if (has_command) arguments.erase(arguments.begin());
  return arguments;
}

bool mentions_kondctl(const json& container) {
  const auto has_kondctl = [](const json& arg) { return text_at(arg, "").contains("kondctl"); };
  return std::ranges::any_of(list_at(container, "command"), has_kondctl) ||
         std::ranges::any_of(list_at(container, "args"), has_kondctl);
}

bool may_run_kondctl(const json& pod) {
  const auto runs = [](const json& container) { return mentions_kondctl(container) || kondctl_arguments(container); };
  return std::ranges::any_of(list_at(pod, "spec.containers"), runs) ||
         std::ranges::any_of(list_at(pod, "spec.initContainers"), runs);
}

bool may_wait(const ActionOptions& options) {
  return options.action == Action::wait_for_phase || options.action == Action::evaluate || options.claim.wait;
}

/// `options` are those of the invocation, or of one of its --with claims.
kube::NamespacedName primitive_of(const ActionOptions& options, const Invocation& invocation, const json& pod) {
  const std::string& default_ns =
      invocation.global.ns.empty() ? text_at(pod, "metadata.namespace") : invocation.global.ns;
  return {options.name_ns.value_or(default_ns), options.name};
}

/// `status` is the container's status. `invocation` must be an action.
RunningClient client_of(const Invocation& invocation, const json& pod, const json& status) {
  const ActionOptions& options = *invocation.if_action();
  RunningClient client;
  client.container = text_at(status, "name");
  client.since = time_at(status, "state.running.startedAt");
  if (!client.since) client.since = time_at(status, "lastState.terminated.startedAt");
  client.kind = options.kind;
  client.primitive = primitive_of(options, invocation, pod);
  if (options.kind->closes) client.closing.emplace_back(options.kind, client.primitive);
  for (const ActionOptions& other : options.with)
    if (other.kind->closes) client.closing.emplace_back(other.kind, primitive_of(other, invocation, pod));
  client.round = options.claim.round.value_or(0);
  // Without the name of a primitive, kondctl waits for the objects that its flags list. The flags are fields of a spec.
  if (options.name.empty())
    client.dependencies =
        core::dependencies_in_spec(*options.kind, client.primitive.ns, compose_change(options.fields)["spec"].dump());
  return client;
}

std::string kubectl_for_pod(const json& pod, std::string_view command) {
  return fmt::format("kubectl {} {} -n {}", command, shell_quoted(text_at(pod, "metadata.name")),
                     shell_quoted(text_at(pod, "metadata.namespace")));
}

Fix read_log_hint(const json& pod, const std::string& container) {
  return hint("Read its log", fmt::format("{} -c {}", kubectl_for_pod(pod, "logs"), shell_quoted(container)));
}

/// Returns null if the container runs, or has never run. One that waits for its restart has its exit in lastState.
const json* last_exit_of(const json& status) {
  const bool waits = kube::find_path(status, "state.waiting") != nullptr;
  return kube::find_path(status, waits ? "lastState.terminated" : "state.terminated");
}

RequestedPrimitive request_of(const Invocation& invocation, const json& pod, const json& status) {
  const ActionOptions& options = *invocation.if_action();
  RequestedPrimitive request{options.kind, primitive_of(options, invocation, pod), std::nullopt};
  const json* end = last_exit_of(status);
  const auto refusal = static_cast<int>(options.claim.wait ? ExitCode::timed_out : ExitCode::not_available);
  if (end == nullptr || kube::integer_at(*end, "exitCode") != refusal) return request;
  request.refused_at = time_at(*end, "finishedAt");
  request.exit_code = refusal;
  request.is_repeated = kube::integer_at(status, "restartCount") > 0;
  return request;
}

/// Returns a cause if a kondctl container has failed. With `runs_command` (`kondctl KIND run`), the exit code may come
/// from the user's command. So it means "refused" only if the termination message says "forbidden".
std::optional<Cause> failure_of_client(const json& pod, const json& status, bool runs_command) {
  const json* end = last_exit_of(status);
  const std::int64_t code = end == nullptr ? 0 : kube::integer_at(*end, "exitCode").value_or(0);
  if (code == 0) return std::nullopt;
  const std::string& output = text_at(*end, "message");
  const bool may_be_refusal = output.empty() ? !runs_command : output.contains("forbidden");
  const bool is_refused = code == static_cast<int>(ExitCode::refused) && may_be_refusal;
  std::string_view detail = output;
  if (is_refused && output.empty()) detail = "it was refused, usually because its service account lacks a permission";
  return Cause{is_refused ? forbidden_reason : not_running_reason,
               fmt::format("has a kondctl that exited with {}{}", code, after_colon(detail)),
               {read_log_hint(pod, text_at(status, "name"))}};
}

Cause not_running(const json& pod, const jobs::PendingCause& cause) {
  return {not_running_reason, jobs::describe(cause), {hint("Read its Events", kubectl_for_pod(pod, "describe pod"))}};
}

Cause behind_other_gates(const json& pod, bool had_turn) {
  std::vector<std::string> names;
  for (const json& entry : list_at(pod, "spec.schedulingGates")) names.push_back(text_at(entry, "name"));
  const std::string gate_names = kube::one_line(fmt::to_string(fmt::join(names, " and ")));
  std::string message = fmt::format("waits until another controller removes the scheduling gate {}", gate_names);
  if (had_turn) message.insert(0, "has had its turn, and ");
  return {not_running_reason,
          std::move(message),
          {hint("Ask that controller why. The Pod's Events may say it", kubectl_for_pod(pod, "describe pod"))}};
}

/// If Kubernetes gives no reason, the Pod may only be slow. find_slow_pods() then decides by the time.
std::optional<Cause> problem_of_pending(const json& pod, const jobs::PendingCause& cause, bool had_turn) {
  if (cause.kind == jobs::PendingCause::Kind::gated) return behind_other_gates(pod, had_turn);
  if (cause.reason.empty() && cause.message.empty()) return std::nullopt;
  return not_running(pod, cause);
}

bool runs_despite_rule(const json& pod) {
  const json* annotations = kube::find_path(pod, "metadata.annotations");
  if (annotations == nullptr || !annotations->is_object()) return false;
  bool has_rule = false;  // most Pods have none, and need not be parsed
  for (const auto& entry : annotations->items()) has_rule = has_rule || jobs::rule_in(entry.key());
  if (!has_rule) return false;
  const auto parsed = jobs::parse_workload(pod, jobs::pod_type());
  return parsed && jobs::has_skipped_rule(*parsed);
}

/// `deadline` is the end of the grace period.
Cause still_terminating(const json& pod, kube::WallTime deadline) {
  constexpr auto usual_delay = std::chrono::seconds{10};
  const std::string& node = text_at(pod, "spec.nodeName");
  std::vector<Fix> fixes = {
      hint("A lost node or a finalizer can keep it. Look first",
           node.empty() ? kubectl_for_pod(pod, "describe pod") : "kubectl describe node " + shell_quoted(node))};
  if (!node.empty())
    fixes.push_back(
        disruptive_fix({pod_type, text_at(pod, "metadata.namespace"), text_at(pod, "metadata.name")},
                       "Only if the node is switched off for good, let Kubernetes end all its Pods",
                       fmt::format("kubectl taint node {} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute",
                                   shell_quoted(node))));
  return {pod_terminating_reason,
          fmt::format("is still terminating{}, and its grace period has ended at {}",
                      node.empty() ? "" : " on node " + kube::one_line(node), kube::to_rfc3339(deadline)),
          std::move(fixes), /*normal_until=*/deadline + usual_delay};
}

void read_ended_containers(const json& pod, PodFacts& facts) {
  const std::string& policy = text_at(pod, "spec.restartPolicy");
  for (const json& status : list_at(pod, "status.containerStatuses")) {
    const json* end = kube::find_path(status, "state.terminated");
    const bool is_final =
        end != nullptr && (policy == "Never" || (policy == "OnFailure" && kube::integer_at(*end, "exitCode") == 0));
    if (is_final) {
      facts.ended_containers.push_back(text_at(status, "name"));
      facts.work_ended = std::max(facts.work_ended, time_at(*end, "finishedAt"));
    } else {
      facts.other_containers.push_back(text_at(status, "name"));
    }
  }
  if (facts.ended_containers.empty()) facts.other_containers = {};
}

bool has_rule_until_ready(const jobs::Workload& pod, const Catalogue& catalogue) {
  const auto is_until_ready = [](const auto& need) { return need.imposed && need.imposed->holds_until_ready; };
  return std::ranges::any_of(pod.annotations, [&](const auto& annotation) {
    const auto rule = jobs::rule_in(annotation.first);
    if (!rule) return false;
    const auto needs = jobs::requirements_of_rule(*rule, annotation.second, pod.name.ns, catalogue.kinds);
    return needs && std::ranges::any_of(*needs, is_until_ready);
  });
}

void read_scheduling_gates(const json& pod, const Catalogue& catalogue, PodFacts& facts) {
  const bool has_gates = !list_at(pod, "spec.schedulingGates").empty();
  const std::string opened_at(kube::annotation_at(pod, jobs::opened_annotation));  // when Konductor let it start
  if (facts.has_ended() || (!has_gates && opened_at.empty())) return;
  // `needs.event` is a Warning if the Pod's request is invalid, as for a misspelled scheduling gate.
  auto parsed = read_workload(pod, jobs::pod_type(), catalogue);
  if (!parsed) return;
  const bool has_invalid_gate = opened_at.empty() && parsed->needs.has_warning();
  if (parsed->job.suspended || has_invalid_gate) {
    facts.gated = std::make_shared<const WorkloadFacts>(std::move(*parsed));
  } else if (const auto since = kube::parse_rfc3339(opened_at)) {
    const jobs::WaitOptions& options = parsed->needs.options;
    facts.opened = OpenedPod{*since, options.holds_until_ready, options.ready_timeout.has_value(), parsed->job.is_ready,
                             /*claims_to_hold=*/std::ssize(jobs::uids_to_hold(parsed->job))};
    facts.opened->may_release_early = options.holds_until_ready || has_rule_until_ready(parsed->job, catalogue);
  }
}

void read_labels(const json& pod, const Catalogue& catalogue, PodFacts& facts) {
  std::vector<PodLabel> labels = read_pod_labels(pod, catalogue);
  const auto gate_label = std::ranges::find(labels, std::string_view(jobs::pod_gate_label), &PodLabel::key);
  if (gate_label != labels.end()) facts.gate_label = *gate_label;
  if (!labels.empty() && !facts.gated && !may_run_kondctl(pod)) facts.labels = std::move(labels);
}

}  // namespace

bool PodFacts::is_replica() const {
  if (!owner) return false;
  const std::string& type = owner->ref.type;
  return type == deployment_type || type == "statefulset" || type == "daemonset" || type == "replicaset";
}

PodFacts PodReader::read(const json& pod) {
  PodFacts facts;
  facts.uid = text_at(pod, "metadata.uid");
  facts.phase = kube::unless_empty(text_at(pod, "status.phase"));
  facts.priority_class = text_at(pod, "spec.priorityClassName");
  facts.owner = controller_of(pod, catalogue_);
  if (!facts.owner) facts.orphan_of = creators_of(pod, catalogue_);
  if (const auto deadline = time_at(pod, "metadata.deletionTimestamp"); deadline && !facts.has_ended()) {
    facts.is_terminating = true;
    facts.problem = still_terminating(pod, *deadline);
    return facts;
  }
  read_scheduling_gates(pod, catalogue_, facts);
  if (!facts.has_ended()) read_labels(pod, catalogue_, facts);
  facts.created = time_at(pod, "metadata.creationTimestamp");
  if (!facts.phase) return facts;  // only the metadata was read, which does not show the scheduling gates
  facts.pending = jobs::pending_cause_of(pod);
  if (facts.gated) return facts;
  if (facts.pending) facts.problem = problem_of_pending(pod, *facts.pending, /*had_turn=*/facts.opened.has_value());
  if (!facts.has_ended()) {
    const json* ready = kube::condition_of(pod, "Ready");
    facts.is_unready = ready == nullptr || text_at(*ready, "status") != "True";
    facts.may_wait_in_kondctl = facts.is_unready && may_run_kondctl(pod);
    read_ended_containers(pod, facts);
    facts.has_skipped_rule = runs_despite_rule(pod);
    facts.has_waiting_note = !kube::annotation_at(pod, jobs::waiting_annotation).empty();
  }
  for (const auto& [containers, statuses] : {std::pair("spec.initContainers", "status.initContainerStatuses"),
                                             std::pair("spec.containers", "status.containerStatuses")})
    for (const json& container : list_at(pod, containers))
      for (const json& status : list_at(pod, statuses))
        if (text_at(status, "name") == text_at(container, "name")) read_container(pod, container, status, facts);
  return facts;
}

void PodReader::read_container(const json& pod, const json& container, const json& status, PodFacts& facts) {
  const bool is_running = kube::find_path(status, "state.running") != nullptr;
  if (is_running) facts.runs_container = true;
  if (const auto args = kondctl_arguments(container)) {
    const std::optional<Invocation>& parsed = invocation_of(*args);
    const bool runs_command = parsed && parsed->if_action()->action == Action::run;
    if (runs_command || (parsed && parsed->if_action()->action == Action::acquire))
      facts.requests.push_back(request_of(*parsed, pod, status));
    auto failure = failure_of_client(pod, status, runs_command);
    const bool is_restarted = failure && kube::find_path(status, "state.waiting") != nullptr;
    if (parsed && may_wait(*parsed->if_action()) && (is_restarted || is_running))
      facts.clients.push_back(client_of(*parsed, pod, status));
    if (failure && !facts.problem) {
      facts.problem = std::move(failure);
      facts.kondctl_has_failed = true;
    }
    // Only an init container runs while its Pod is pending. The Pod waits for the script, which kondctl cannot follow.
  } else if (facts.phase == "Pending" && is_running && mentions_kondctl(container)) {
    const std::string& name = text_at(status, "name");
    facts.script = Cause{not_followed_reason,
                         fmt::format("is in its init container {}, and kondctl cannot see what its script waits for",
                                     shell_quoted(name)),
                         {read_log_hint(pod, name)}};
  }
  // A container can also fail to start after another has run, or after its own crash.
  const std::string& reason = text_at(status, "state.waiting.reason");
  if (facts.problem || reason.empty() || reason == "PodInitializing" || reason == "ContainerCreating") return;
  constexpr std::size_t max_message_bytes = 600;
  facts.problem = not_running(pod, {jobs::PendingCause::Kind::container, kube::one_line(reason),
                                    kube::one_line(text_at(status, "state.waiting.message"), max_message_bytes),
                                    kube::one_line(text_at(status, "name"))});
  if (last_exit_of(status) != nullptr)  // it is in its back-off
    facts.problem->fixes.insert(facts.problem->fixes.begin(), read_log_hint(pod, text_at(status, "name")));
}

/// Returns nothing if the arguments are invalid or are no action. The reference is valid until the next call.
const std::optional<Invocation>& PodReader::invocation_of(const std::vector<std::string>& args) {
  constexpr std::size_t max_remembered = 1000;
  if (const auto known = invocations_.find(args); known != invocations_.end()) return known->second;
  if (invocations_.size() == max_remembered) invocations_.clear();
  CommandLine line = parse_command_line(args, catalogue_.kinds);
  auto* parsed = std::get_if<Invocation>(&line);
  const bool is_action = parsed != nullptr && parsed->if_action() != nullptr;
  std::optional<Invocation>& cached = invocations_[args];
  if (is_action) cached.emplace(std::move(*parsed));
  return cached;
}

}  // namespace konductor::kondctl
