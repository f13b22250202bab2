#include "core/model/reasons.hpp"
#include "jobs/claims/pending_holder.hpp"
#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/imposed.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/commands/command_tree.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kondctl/why/graph/imposed_rules.hpp"
#include "kondctl/why/graph/reasons.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>

// Builds the node of a workload, a Pod or a process: its state, and why it has failed or cannot start.

namespace konductor::kondctl {
namespace {

std::optional<std::string> find_missing_plugin_message(const WorkloadFacts& facts, const Catalogue& catalogue) {
  const jobs::Workload& job = facts.job;
  if (catalogue.missing.empty()) return std::nullopt;
  std::vector<std::string> names;  // of the kinds that its labels, scheduling gates and annotations name
  for (const auto& [key, value] : job.labels)
    if (key.starts_with(jobs::prefix)) names.push_back(key.substr(key.find('/') + 1));
  std::vector<std::string> lists = {jobs::for_annotation};
  for (const std::string& gate_name : job.scheduling_gates) {
    if (jobs::rule_in(gate_name))
      lists.push_back(gate_name);  // the annotation with the rule's terms has the same name
    else if (const auto name = jobs::parse_gate_name(gate_name))
      names.emplace_back(name->kind);
  }
  for (const std::string& key : lists)
    for (const std::string& item : jobs::split_list(job.annotation(key)))
      names.push_back(item.substr(0, item.find('/')));
  for (const std::string& type : names)
    if (auto missing = catalogue.missing.find_message_about(type);
        missing && kind_named(catalogue.kinds, type) == nullptr)
      return missing;
  // If the controller has accepted the workload, the unknown part may be an annotation of a missing plugin.
  if (facts.note.reason != core::waiting_reason) return std::nullopt;
  return fmt::to_string(fmt::join(catalogue.missing.sentences(), "; "));
}

/// A request can seem invalid only because this kondctl lacks the plugin of its kind. Returns a cause if that may be
/// so.
std::optional<Cause> find_missing_plugin_cause(const WorkloadFacts& facts, const std::string& subject,
                                               const Catalogue& catalogue) {
  const auto& event = facts.needs.event;
  const bool seems_wrong = event && event->reason == jobs::invalid_request && !facts.job.is_managed_by_kueue();
  if (!seems_wrong) return std::nullopt;
  const auto missing = find_missing_plugin_message(facts, catalogue);
  if (!missing) return std::nullopt;
  const std::string note = after_colon(facts.note.text);
  // The note about a normal wait quotes the message of a claim, which may be out of date.
  const char* verb = facts.note.reason == core::waiting_reason ? "said earlier" : "says";
  std::string message = fmt::format("{} cannot be explained, because {}", subject, *missing);
  if (!note.empty()) message += fmt::format(". `konductor {}` {}{}", facts.job.type->program(), verb, note);
  return Cause{plugin_missing_reason, std::move(message), {hint(missing_plugin_advice)}};
}

Cause explain_stopped_worker(const ObjectRef& ref, const std::string& subject) {
  return {
      suspended_reason,
      fmt::format("{} is stopped by the annotation {}", subject, jobs::stop_annotation),
      {safe_fix("To let it continue", fmt::format("{} {}-", kubectl_command("annotate", ref), jobs::stop_annotation))}};
}

Cause explain_suspended_workload(const WorkloadFacts& facts, const ObjectRef& ref, const std::string& subject) {
  const jobs::Workload& job = facts.job;
  if (const auto& event = facts.needs.event; event && !job.is_managed_by_kueue())
    return {jobs::invalid_request,
            fmt::format("{} cannot start{}", subject, after_colon(event->message)),
            {edit_fix(ref, "Correct it")}};
  if (job.is_managed_by_kueue())
    return {suspended_reason,
            subject + " waits until Kueue admits it",
            {hint("Ask Kueue why", "kubectl describe workloads -n " + shell_quoted(ref.ns))}};
  if (job.has_annotation(jobs::stop_annotation)) return explain_stopped_worker(ref, subject);
  return {suspended_reason,
          subject + " is suspended, and no label makes it wait for Konductor",
          {edit_fix(ref, "Add the label that is missing, or change " + job.type->hold.path)}};
}

/// The API server forbids adding or renaming a scheduling gate, and changing the template of a Job that has started.
Fix how_to_correct_pod(const WorkloadFacts& facts, const ObjectRef& pod) {
  if (!facts.owner)
    return safe_fix("Create the Pod again. If only an annotation is wrong, correct it", kubectl_command("edit", pod));
  const ObjectRef& owner = facts.owner->ref;
  if (owner.type == deployment_type) return safe_fix("Correct the Pod template", kubectl_command("edit", owner));
  if (builtin_type(owner.type))
    return safe_fix("Correct the Pod template, and then delete the Pod", kubectl_command("edit", owner));
  return safe_fix(
      fmt::format("Correct the Pod template of {}, and create it again. To correct an annotation of this Pod alone",
                  label_in(pod.ns, owner)),
      kubectl_command("edit", pod));
}

/// Returns the Pod as its author wrote it. It is `suspended` only if a scheduling gate of Konductor remains.
jobs::Workload without_rules(jobs::Workload pod) {
  std::erase_if(pod.scheduling_gates, [](const auto& gate_name) { return jobs::rule_in(gate_name).has_value(); });
  pod.suspended = jobs::other_gates(pod).size() < pod.scheduling_gates.size();
  return pod;
}

/// The request of a gated Pod is invalid. If it would be valid without its rules, then a rule must change.
std::vector<Fix> fixes_for_invalid_pod(const WorkloadFacts& facts, const ObjectRef& ref, const Catalogue& catalogue) {
  const Rules rules = rules_in_gates(facts.job);
  if (rules.empty() || facts.job.too_large ||
      jobs::requirements_of(without_rules(facts.job), catalogue.kinds).has_warning())
    return {how_to_correct_pod(facts, ref)};
  return {ask_owner_of(rules, "No change of the Pod corrects a rule, so", "to correct it"),
          deletion_fix(ref, "The Pod keeps the old terms. So afterwards delete it, and create it again")};
}

Cause explain_gated_pod(const WorkloadFacts& facts, const ObjectRef& ref, const std::string& subject,
                        const Catalogue& catalogue) {
  const auto& event = facts.needs.event;
  const std::string fact = fmt::format("{} cannot start{}", subject, event ? after_colon(event->message) : "");
  if (facts.needs.has_warning()) return {jobs::invalid_request, fact, fixes_for_invalid_pod(facts, ref, catalogue)};
  // The request is valid. So another controller's scheduling gate comes first, or the stop_annotation stops the Pod.
  const auto& all = facts.job.scheduling_gates;
  const auto foreign =
      std::ranges::find_if(all, [](const auto& gate_name) { return !jobs::parse_gate_name(gate_name); });
  // The annotations of a Pod apply only beside a scheduling gate that its author wrote.
  const bool is_stopped = facts.job.has_annotation(jobs::stop_annotation) && without_rules(facts.job).suspended;
  if (foreign == all.end() || is_stopped) return explain_stopped_worker(ref, subject);
  // Remove the scheduling gate by name. A patch by index would remove Konductor's if the user ran it twice.
  const std::string patch = R"({"spec":{"schedulingGates":[{"$patch":"delete","name":")" + *foreign + R"("}]}})";
  return {other_gate_reason,
          fact,
          {owners_decision("Ask that controller why. Only if there is none, remove its scheduling gate",
                           fmt::format("{} -p {}", kubectl_command("patch", ref), shell_quoted(patch))),
           hint(fmt::format("If that controller waits for Konductor, start `konductor pods` with --later-gates "
                            "{} (in the chart: pods.laterGates)",
                            shell_quoted(*foreign)))}};
}

const char* state_of(const PodFacts& pod) {
  if (pod.has_ended()) return pod.phase == "Succeeded" ? "has succeeded" : "has failed";
  if (pod.is_terminating) return "is terminating";
  return pod.phase == "Pending" ? "is pending" : "is running";
}

std::vector<Fix> fixes_for_failure(const WorkloadFacts& facts, const ObjectRef& ref) {
  constexpr std::size_t max_stem_length = 57;  // with "-again" that is 63 characters, the most for a Job's name
  if (facts.is_superseded) return {hint("Do not create it again, unless it is to displace the newer work")};
  std::vector<Fix> fixes = {hint("Find out why", kubectl_command("describe", ref))};
  if (!facts.owner || facts.owner->ref.type != cronjob_type) return fixes;
  const ObjectRef& owner = facts.owner->ref;
  const ObjectRef rerun{ref.type, ref.ns, ref.name.substr(0, max_stem_length) + "-again"};
  fixes.push_back(
      safe_fix(fmt::format("To run {} again before its schedule does", label_in(ref.ns, owner)),
               fmt::format("{} --from=cronjob/{}", kubectl_command("create", rerun), shell_quoted(owner.name))));
  return fixes;
}

Node workload_node(Node node, const std::string& label, const WorkloadFacts& facts, const Catalogue& catalogue) {
  const jobs::Workload& job = facts.job;
  node.presence = Node::Presence::exists;
  node.is_done = job.succeeded;
  node.as<WorkerNode>().has_finished = job.finished;
  if (facts.owner && facts.owner->ref.type == cronjob_type) node.as<WorkerNode>().cronjob = facts.owner->ref;
  const auto with_state = [&node](const char* state, Colour tone) {
    node.state = state;
    node.tone = tone;
    return node;
  };
  if (job.succeeded) return with_state("is complete", Colour::good);
  if (job.finished) {
    node.cause = Cause{failed_reason, fmt::format("{} has failed{}", label, after_colon(facts.failure)),
                       fixes_for_failure(facts, node.ref)};
    node.as<WorkerNode>().can_be_recreated = !facts.is_superseded && !facts.owner;
    return with_state("has failed", Colour::bad);
  }
  if (job.deleting) return with_state("is being deleted", Colour::none);
  node.as<WorkerNode>().is_running = !job.has_suspend_value;
  if (job.is_failing && job.end_reason == jobs::pending_timed_out) {
    node.cause = Cause{
        jobs::pending_timed_out,
        fmt::format("{} fails, and keeps its claims until its Pods are gone{}", label, after_colon(facts.failure)),
        {hint("To see its Pods and Events", kubectl_command("describe", node.ref))}};
    return with_state("is failing", Colour::bad);
  }
  if (node.is_running() && facts.lacks_pod_since)
    node.cause = Cause{core::no_pod_reason,
                       label + " has started, but has no Pod. A ResourceQuota may be full, also of gated Pods",
                       {hint("Its Events say why", kubectl_command("describe", node.ref))},
                       /*normal_until=*/std::chrono::minutes{1} + *facts.lacks_pod_since};
  if (node.is_running() && facts.is_paused)
    node.cause = Cause{core::no_pod_reason,
                       label + " has started, but runs no Pod, because it has parallelism: 0",
                       {edit_fix(node.ref, "To let it run, raise spec.parallelism")}};
  if (node.is_running()) return with_state("is running", Colour::none);
  if (job.is_waiting() && !facts.needs.all.empty()) {
    node.as<WorkerNode>().is_managed = true;
    node.since = waiting_since(job);
  } else {
    node.cause = explain_suspended_workload(facts, node.ref, label);
    if (node.cause->reason == jobs::invalid_request) node.since = waiting_since(job);
    if (auto missing = find_missing_plugin_cause(facts, label, catalogue)) node.cause = std::move(missing);
  }
  return with_state("is suspended", Colour::attention);
}

Node gated_node(Node node, const std::string& label, const WorkloadFacts& facts, const Catalogue& catalogue) {
  node.presence = Node::Presence::exists;
  node.state = "is gated";
  node.tone = Colour::attention;
  node.since = waiting_since(facts.job);
  node.as<WorkerNode>().is_managed = !facts.needs.all.empty();
  if (node.is_managed()) return node;
  node.cause =
      find_missing_plugin_cause(facts, label, catalogue).value_or(explain_gated_pod(facts, node.ref, label, catalogue));
  return node;
}

Node pod_node(Node node, const std::string& label, const PodFacts& facts, kube::WallTime now) {
  node.presence = Node::Presence::exists;
  node.is_done = facts.phase == "Succeeded";
  node.as<WorkerNode>().has_finished = facts.has_ended();
  node.as<WorkerNode>().is_running = !facts.has_ended() && !facts.is_terminating && facts.phase != "Pending";
  node.state = state_of(facts);
  if (!facts.problem) return node;
  if (facts.problem->normal_until <= now) node.tone = Colour::bad;
  node.cause = facts.problem;
  node.cause->message.insert(0, label + " ");
  return node;
}

}  // namespace

kube::WallTime waiting_since(const jobs::Workload& job) {
  return job.suspended_since.value_or(kube::WallTime{kube::Duration{job.created}});
}

/// If kondctl cannot read the object's type, the node keeps Presence::unknown, and has no state.
NodeId add_worker(Graph& graph, const Snapshot& cluster, const Incarnation& incarnation) {
  const auto& [ref, uid] = incarnation;
  const Inventory::Facts* facts = cluster.facts_of(ref);
  const auto* workload = std::get_if<WorkloadFacts>(facts);
  const auto* pod = std::get_if<PodFacts>(facts);
  // An object and a later object with the same name get separate nodes.
  const bool has_other_uid = (workload != nullptr && workload->job.uid != uid) || (pod != nullptr && pod->uid != uid);
  const bool is_replaced = uid && has_other_uid;
  Node node{WorkerNode{}, ref, id_of(ref) + (is_replaced ? "@" + *uid : "")};
  if (const auto known = graph.ids.find(node.id); known != graph.ids.end()) return known->second;
  if (is_replaced) {
    node.presence = Node::Presence::missing;
    node.state = "has ended, and a new one has its name";
  } else if (facts == nullptr && cluster.listing_for(ref) != nullptr) {
    node.presence = Node::Presence::missing;
    // A known UID shows that the object has existed.
    node.state = uid ? "has ended" : "does not exist";
  } else if (workload != nullptr) {
    node = workload_node(std::move(node), graph.label(ref), *workload, cluster.inventory.catalogue());
  } else if (pod != nullptr && pod->gated) {
    node = gated_node(std::move(node), graph.label(ref), *pod->gated, cluster.inventory.catalogue());
  } else if (pod != nullptr) {
    node = pod_node(std::move(node), graph.label(ref), *pod, cluster.now);
  }
  return graph.add(std::move(node));
}

NodeId add_owner_of(Graph& graph, const Snapshot& cluster, const ClaimRecord& record) {
  const core::Claim& claim = record.view.claim;
  const std::string& ns = claim.metadata.name.ns;
  if (record.workload) {
    const NodeId id = add_worker(graph, cluster, *record.workload);
    if (auto* worker = std::get_if<WorkerNode>(&graph.nodes[id].role)) worker->is_managed = true;
    return id;
  }
  if (!claim.spec.pod_name.empty())
    return add_worker(graph, cluster, {{pod_type, ns, claim.spec.pod_name}, kube::unless_empty(claim.spec.pod_uid)});
  // Without --holder, all processes of a user on one machine are called USER@HOST. So each claim gets its own worker.
  const std::string& name = claim.spec.holder;
  const bool is_named = !name.empty() && !name.contains('@');
  const ObjectRef ref{holder_type, ns, name.empty() ? claim.metadata.name.name : name};
  return graph.add({WorkerNode{}, ref, id_of(ref) + (is_named ? "" : "@" + claim.metadata.uid)});
}

}  // namespace konductor::kondctl
