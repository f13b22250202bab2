#include "kondctl/why/graph/worker_node.hpp"

#include "jobs/workloads/annotation_values.hpp"
#include "jobs/workloads/pod.hpp"
#include "kondctl/commands/command_tree.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace konductor::kondctl {
namespace {

/// Returns a sentence about the plugin without which kondctl takes this workload for wrong, or an empty text.
std::string plugin_missing_for(const WorkloadFacts& facts, const Catalogue& catalogue) {
  const jobs::Workload& job = facts.job;
  if (catalogue.missing.empty()) return {};
  std::vector<std::string> words;
  for (const auto& [key, value] : job.labels)
    if (key.starts_with(jobs::prefix)) words.push_back(key.substr(key.find('/') + 1));
  for (const std::string& one : job.scheduling_gates)
    if (const auto name = jobs::parse_gate_name(one)) words.emplace_back(name->kind);
  for (const std::string& item : jobs::split_list(job.annotation(jobs::for_annotation)))
    words.push_back(item.substr(0, item.find('/')));
  for (const std::string& word : words)
    if (auto lack = catalogue.missing.sentence_about(word);
        !lack.empty() && kind_named(catalogue.kinds, word) == nullptr)
      return lack;
  // A plugin can also bring an annotation of its own, which `konductor jobs` has understood.
  return facts.note.reason == jobs::waiting_reason ? jobs::joined(catalogue.missing.sentences(), "; ") : std::string{};
}

std::optional<Cause> why_not_followed(const WorkloadFacts& facts, const std::string& subject,
                                      const Catalogue& catalogue) {
  const bool seems_wrong = facts.needs.event.reason == jobs::invalid_request && !facts.job.is_managed_by_kueue();
  const std::string lack = seems_wrong ? plugin_missing_for(facts, catalogue) : "";
  if (lack.empty()) return std::nullopt;
  const std::string said = after_colon(facts.note.text);
  return Cause{"PluginMissing",
               fmt::format("{} cannot be explained, because {}{}", subject, lack,
                           said.empty() ? "" : fmt::format(". `konductor {}` says{}", facts.job.type->program(), said)),
               {hint(missing_plugin_advice)}};
}

Cause why_stopped(const ObjectRef& ref, const std::string& subject) {
  return {"Suspended",
          fmt::format("{} is stopped by the annotation {}", subject, jobs::stop_annotation),
          {fix("To let it go on", fmt::format("{} {}-", kubectl_command("annotate", ref), jobs::stop_annotation))}};
}

/// Returns why a suspended workload asks for nothing. `subject` names it.
Cause why_suspended(const WorkloadFacts& facts, const ObjectRef& ref, const std::string& subject) {
  const jobs::Workload& job = facts.job;
  if (const auto& event = facts.needs.event; !event.reason.empty() && !job.is_managed_by_kueue())
    return {jobs::invalid_request,
            subject + " cannot start" + after_colon(event.message),
            {fix("Correct it", kubectl_command("edit", ref))}};
  if (job.is_managed_by_kueue())
    return {"Suspended",
            subject + " waits until Kueue admits it",
            {hint("Ask Kueue why", "kubectl describe workloads -n " + shell_word(ref.ns))}};
  if (job.has_annotation(jobs::stop_annotation)) return why_stopped(ref, subject);
  return {"Suspended",
          subject + " is suspended, and no label makes it wait for Konductor",
          {fix("Add the label that is missing, or change " + job.type->hold.path, kubectl_command("edit", ref))}};
}

/// The API server lets nobody add or rename a scheduling gate, or change the template of a Job that has started.
Cure how_to_correct_pod(const WorkloadFacts& facts, const ObjectRef& pod) {
  if (!facts.owner)
    return fix("Create the Pod again. If only an annotation is wrong, correct it", kubectl_command("edit", pod));
  const ObjectRef& owner = facts.owner->ref;
  if (owner.type == deployment_type) return fix("Correct the Pod template", kubectl_command("edit", owner));
  if (builtin_type(owner.type))
    return fix("Correct the Pod template, and then delete the Pod", kubectl_command("edit", owner));
  return fix(
      fmt::format("Correct the Pod template of {}, and create it again. To correct an annotation of this Pod alone",
                  label_in(pod.ns, owner)),
      kubectl_command("edit", pod));
}

/// Returns why a gated Pod asks for nothing. `subject` names it.
Cause why_gated(const WorkloadFacts& facts, const ObjectRef& ref, const std::string& subject) {
  const auto& event = facts.needs.event;
  const std::string fact = subject + " cannot start" + after_colon(event.message);
  if (event.warning) return {jobs::invalid_request, fact, {how_to_correct_pod(facts, ref)}};
  const auto& all = facts.job.scheduling_gates;
  const auto other = std::ranges::find_if(all, [](const auto& one) { return !jobs::parse_gate_name(one); });
  if (other == all.end() || facts.job.has_annotation(jobs::stop_annotation)) return why_stopped(ref, subject);
  // By its name and not by its index: typed twice, that command would remove Konductor's scheduling gate.
  const std::string patch = R"({"spec":{"schedulingGates":[{"$patch":"delete","name":")" + *other + R"("}]}})";
  return {other_gate_reason,
          fact,
          {owners_decision("Ask that controller why. Only if there is none, remove its scheduling gate",
                           fmt::format("{} -p {}", kubectl_command("patch", ref), shell_word(patch))),
           hint(fmt::format("If that controller waits for Konductor, start `konductor pods` with --later-gates "
                            "{} (in the chart: pods.laterGates)",
                            shell_word(*other)))}};
}

const char* state_of(const PodFacts& pod) {
  if (pod.has_ended()) return pod.phase == "Succeeded" ? "has succeeded" : "has failed";
  if (pod.is_terminating) return "is terminating";
  return pod.phase == "Pending" ? "is pending" : "is running";
}

std::vector<Cure> cures_for_failure(const WorkloadFacts& facts, const ObjectRef& ref) {
  constexpr std::size_t longest_stem = 57;  // the name of a Job has at most 63 characters
  if (facts.is_superseded) return {hint("Do not create it again, unless it is to displace the newer work")};
  std::vector<Cure> cures = {hint("Find out why", kubectl_command("describe", ref))};
  if (!facts.owner || facts.owner->ref.type != "cronjob") return cures;
  const ObjectRef& owner = facts.owner->ref;
  const ObjectRef again{ref.type, ref.ns, ref.name.substr(0, longest_stem) + "-again"};
  cures.push_back(fix(fmt::format("To run {} again before its schedule does", label_in(ref.ns, owner)),
                      fmt::format("{} --from=cronjob/{}", kubectl_command("create", again), shell_word(owner.name))));
  return cures;
}

Node workload_node(Node node, const std::string& label, const WorkloadFacts& facts, const Catalogue& catalogue) {
  const jobs::Workload& job = facts.job;
  node.presence = Node::Presence::exists;
  node.is_done = job.succeeded;
  const auto is = [&node](const char* state, Colour tone) {
    node.state = state;
    node.tone = tone;
    return node;
  };
  if (job.succeeded) return is("is complete", Colour::good);
  if (job.finished) {
    node.cause =
        Cause{failed_reason, label + " has failed" + after_colon(facts.failure), cures_for_failure(facts, node.ref)};
    node.as<WorkerNode>().can_be_recreated = !facts.is_superseded && !facts.owner;
    return is("has failed", Colour::bad);
  }
  if (job.deleting) return is("is being deleted", Colour::none);
  node.as<WorkerNode>().is_running = !job.is_held;
  if (node.is_running() && facts.lacks_pod_since)
    node.cause = Cause{no_pod_reason,
                       label + " has started, but has no Pod. A ResourceQuota may be full, also of gated Pods",
                       {hint("Its Events say why", kubectl_command("describe", node.ref))},
                       *facts.lacks_pod_since + std::chrono::minutes{1}};
  if (node.is_running() && facts.is_paused)
    node.cause = Cause{no_pod_reason,
                       label + " has started, but runs no Pod, because it has parallelism: 0",
                       {fix("To let it run, raise spec.parallelism", kubectl_command("edit", node.ref))}};
  if (node.is_running()) return is("is running", Colour::none);
  node.state = "is suspended";
  node.tone = Colour::attention;
  if (job.is_waiting() && !facts.needs.all.empty()) {
    node.as<WorkerNode>().is_managed = true;
    node.since = waiting_since(job);
    return node;
  }
  node.cause = why_suspended(facts, node.ref, label);
  if (node.cause->reason == jobs::invalid_request) node.since = waiting_since(job);
  if (auto lack = why_not_followed(facts, label, catalogue)) node.cause = std::move(lack);
  return node;
}

Node gated_node(Node node, const std::string& label, const WorkloadFacts& facts, const Catalogue& catalogue) {
  node.presence = Node::Presence::exists;
  node.state = "is gated";
  node.tone = Colour::attention;
  node.since = waiting_since(facts.job);
  node.as<WorkerNode>().is_managed = !facts.needs.all.empty();
  if (node.is_managed()) return node;
  node.cause = why_not_followed(facts, label, catalogue).value_or(why_gated(facts, node.ref, label));
  return node;
}

Node pod_node(Node node, const std::string& label, const PodFacts& facts, kube::WallTime now) {
  node.presence = Node::Presence::exists;
  node.is_done = facts.phase == "Succeeded";
  node.as<WorkerNode>().is_running = !facts.has_ended() && !facts.is_terminating && facts.phase != "Pending";
  node.state = state_of(facts);
  if (!facts.trouble) return node;
  if (facts.trouble->from <= now) node.tone = Colour::bad;
  node.cause = facts.trouble;
  node.cause->message.insert(0, label + " ");
  return node;
}

}  // namespace

kube::WallTime waiting_since(const jobs::Workload& job) {
  return job.suspended_since.value_or(kube::WallTime{kube::Duration{job.created}});
}

NodeId add_worker(Graph& graph, const Snapshot& cluster, const Incarnation& who) {
  const Inventory::Facts* facts = cluster.facts_of(who.ref);
  const auto* workload = std::get_if<WorkloadFacts>(facts);
  const auto* pod = std::get_if<PodFacts>(facts);
  const std::string& present = workload != nullptr ? workload->job.uid : pod != nullptr ? pod->uid : who.uid;
  const bool is_former = !who.uid.empty() && who.uid != present;
  Node node{WorkerNode{}, who.ref, id_of(who.ref) + (is_former ? "@" + who.uid : "")};
  if (const auto known = graph.ids.find(node.id); known != graph.ids.end()) return known->second;
  if (is_former || (facts == nullptr && cluster.listing_for(who.ref) != nullptr)) {
    node.presence = Node::Presence::missing;
    node.state = who.uid.empty() ? "does not exist" : is_former ? "has ended, and a new one has its name" : "has ended";
  } else if (workload != nullptr) {
    node = workload_node(std::move(node), graph.label(who.ref), *workload, cluster.inventory.catalogue());
  } else if (pod != nullptr && pod->gated) {
    node = gated_node(std::move(node), graph.label(who.ref), *pod->gated, cluster.inventory.catalogue());
  } else if (pod != nullptr) {
    node = pod_node(std::move(node), graph.label(who.ref), *pod, cluster.now);
  }
  return graph.add(std::move(node));
}

NodeId add_owner_of(Graph& graph, const Snapshot& cluster, const ClaimRecord& known) {
  const core::Claim& claim = known.view.claim;
  const std::string& ns = claim.metadata.name.ns;
  if (known.workload) {
    const NodeId id = add_worker(graph, cluster, *known.workload);
    if (auto* worker = std::get_if<WorkerNode>(&graph.nodes[id].role)) worker->is_managed = true;
    return id;
  }
  if (!claim.spec.pod_name.empty())
    return add_worker(graph, cluster, {{pod_type, ns, claim.spec.pod_name}, claim.spec.pod_uid});
  // Without --holder, all processes of a user on one machine are called USER@HOST. Each is a worker of its own.
  const std::string& name = claim.spec.holder;
  const bool is_named = !name.empty() && name.find('@') == std::string::npos;
  const ObjectRef ref{holder_type, ns, name.empty() ? claim.metadata.name.name : name};
  return graph.add({WorkerNode{}, ref, id_of(ref) + (is_named ? "" : "@" + claim.metadata.uid)});
}

}  // namespace konductor::kondctl
