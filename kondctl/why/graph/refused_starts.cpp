#include "kondctl/why/graph/refused_starts.hpp"

#include "kube/values/api_messages.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string_view>

namespace konductor::kondctl {
namespace {

const WorkloadFacts* waiting_workload_at(const Snapshot& cluster, const Node& node) {
  if (!node.is<WorkerNode>() || node.presence != Node::Presence::exists) return nullptr;
  const PodFacts* pod = cluster.pod_at(node);
  const auto* facts = pod != nullptr ? pod->gated.get() : std::get_if<WorkloadFacts>(cluster.facts_of(node.ref));
  return facts != nullptr && facts->job.is_waiting() ? facts : nullptr;
}

Cure how_to_admit(const ObjectRef& ref, std::string_view refusal) {
  // OpenShift judges an update of a Pod by the constraints of the user who updates, and of the Pod's service account.
  const bool is_of_openshift = kube::is_about_security_context_constraints(refusal);
  return hint(is_of_openshift ? "Let the Pod's service account use the constraint in its annotation openshift.io/scc"
                              : "Correct what the message names, or ask the owner of that policy or webhook",
              kubectl_command("describe", ref));
}

/// No Event says that an outage has ended. After outage_grace it either has, or counts as a refused start.
bool is_current(const RefusalFacts& failure, const jobs::Workload& job, kube::WallTime now) {
  return failure.resource_version == job.resource_version && failure.time > now - jobs::outage_grace - usual_silence;
}

}  // namespace

Cure how_to_admit_pods(const ObjectRef& workload, std::string_view refusal) {
  if (kube::forbids_node_name(refusal))
    return hint("In its Pod template, replace nodeName by a nodeSelector for the label kubernetes.io/hostname");
  return hint("Correct what the message names. Its Events have more", kubectl_command("describe", workload));
}

void judge_refused_starts(Graph& graph, const Snapshot& cluster) {
  const auto events = cluster.newest_refusals(Source::Content::refused_starts);
  const auto failures = cluster.newest_refusals(Source::Content::failed_requests);
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    Node& node = graph.nodes[id];
    const WorkloadFacts* facts = waiting_workload_at(cluster, node);
    if (facts == nullptr) continue;
    std::string_view refusal;
    if (facts->note.reason == jobs::start_refused) refusal = facts->note.message;
    // Admission may refuse the annotation too. An Event is past once the workload has changed, or is in a queue again.
    const auto event = events.find(facts->job.uid);
    const auto is_queued = [&graph](LinkId one) {
      const Link& link = graph.links[one];
      return link.has_claim_object() && graph.nodes[link.to].kind()->mode == core::Mode::granted;
    };
    if (event != events.end() && event->second->resource_version == facts->job.resource_version &&
        std::ranges::none_of(graph.open_links<WaitLink>(id), is_queued))
      refusal = event->second->message;
    if (const auto failure = failures.find(facts->job.uid);
        refusal.empty() && failure != failures.end() && is_current(*failure->second, facts->job, cluster.now))
      node.cause = Cause{jobs::request_failed,
                         graph.label(id) + after_colon(failure->second->message),
                         {hint("Check the webhook or server that the message names")}};
    if (refusal.empty()) continue;
    node.cause = Cause{jobs::start_refused,
                       graph.label(id) + " cannot start" + after_colon(refusal),
                       {how_to_admit(node.ref, refusal)}};
    for (const LinkId link : graph.open_links<WaitLink>(id))
      graph.links[link].message = "refused: " + node.cause->reason;
  }
}

}  // namespace konductor::kondctl
