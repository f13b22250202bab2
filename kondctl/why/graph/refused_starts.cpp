#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/api_messages.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string_view>

// Explains workloads that stay suspended or gated because the API server refuses the update that starts them.
//
// `konductor jobs` and `konductor pods` leave three traces:
// - The note is the annotation in which they say why a workload waits. It can have the reason StartRefused.
// - An Event with the reason StartRefused says the same. It takes precedence over the note.
// - An Event with the reason RequestFailed says that a request keeps failing. It counts only if there is no refusal.

namespace konductor::kondctl {
namespace {

Fix how_to_admit(const ObjectRef& ref, std::string_view refusal) {
  // OpenShift checks an update of a Pod against the constraints of the updating user and of the Pod's service account.
  if (kube::is_about_security_context_constraints(refusal))
    return hint("Let the Pod's service account use the constraint in its annotation openshift.io/scc",
                kubectl_command("describe", ref));
  return hint("Correct what the message names, or ask the owner of that policy or webhook",
              kubectl_command("describe", ref));
}

/// Returns whether an Event about a failed request, as to a webhook that is down, still applies. No Event reports a
/// recovery. But after outage_grace the controller has either started the workload, or reported a refused start.
bool is_current(const RefusalFacts& failure, const jobs::Workload& job, kube::WallTime now) {
  return failure.resource_version == job.resource_version && failure.time > now - jobs::outage_grace - reply_grace;
}

}  // namespace

Fix how_to_admit_pods(const ObjectRef& workload, std::string_view refusal) {
  if (kube::forbids_node_name(refusal))
    return hint("In its Pod template, replace nodeName by a nodeSelector for the label kubernetes.io/hostname");
  return hint("Correct what the message names. Its Events have more", kubectl_command("describe", workload));
}

void explain_refused_starts(Graph& graph, const Snapshot& cluster) {
  const auto events = cluster.newest_refusals(Source::Content::refused_starts);
  const auto failures = cluster.newest_refusals(Source::Content::failed_requests);
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    Node& node = graph.nodes[id];
    if (!node.is<WorkerNode>() || node.presence != Node::Presence::exists) continue;
    const WorkloadFacts* facts = cluster.workload_at(node);
    if (facts == nullptr || !facts->job.is_waiting()) continue;
    std::string_view refusal;
    if (facts->note.reason == jobs::start_refused) refusal = facts->note.message;
    // The note is an annotation, which admission may refuse too. So prefer the Event, unless it is outdated: the
    // workload has changed since, or has a claim that waits for a grant.
    const auto event = events.find(facts->job.uid);
    const auto is_queued = [&graph](LinkId wait) {
      const Link& link = graph.links[wait];
      return link.has_claim_object() && graph.nodes[link.to].kind()->mode == core::Mode::granted;
    };
    const bool is_unchanged = event != events.end() && event->second->resource_version == facts->job.resource_version;
    if (is_unchanged && std::ranges::none_of(graph.open_links<WaitLink>(id), is_queued))
      refusal = event->second->message;
    const auto failure = failures.find(facts->job.uid);
    const bool has_failed_request = failure != failures.end() && is_current(*failure->second, facts->job, cluster.now);
    if (refusal.empty() && has_failed_request)
      node.cause = Cause{jobs::request_failed,
                         graph.label(id) + after_colon(failure->second->message),
                         {hint("Check the webhook or server that the message names")}};
    if (refusal.empty()) continue;
    node.cause = Cause{jobs::start_refused,
                       fmt::format("{} cannot start{}", graph.label(id), after_colon(refusal)),
                       {how_to_admit(node.ref, refusal)}};
    for (const LinkId link : graph.open_links<WaitLink>(id))
      graph.links[link].message = "refused: " + node.cause->reason;
  }
}

}  // namespace konductor::kondctl
