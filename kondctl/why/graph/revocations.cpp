#include "core/model/reasons.hpp"
#include "jobs/workloads/keys.hpp"
#include "kondctl/why/graph/build_steps.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>

// Explains claims that are asked to leave, but whose holder does not react: Konductor stops no workload and no Pod.

namespace konductor::kondctl {
namespace {

/// `workload` is null for a Pod, and for a workload that kondctl cannot read.
Fix how_to_stop(const ObjectRef& ref, const WorkloadFacts* workload) {
  // Kueue would resume its workload at once, and some types only pause, so that their Pods continue.
  if (workload == nullptr || workload->job.is_managed_by_kueue() || !workload->job.type->hold.ends_pods)
    return deletion_fix(ref, "Wait until it has finished, or delete it");
  // With the stop_annotation, the workload stays suspended.
  const jobs::WorkloadType& type = *workload->job.type;
  nlohmann::json patch = jobs::hold_patch(type, type.hold.value);
  patch["metadata"]["annotations"][jobs::stop_annotation] = "";
  return disruptive_fix(
      ref, "Wait until it has finished, or stop it. It waits for its turn again when you remove the annotation",
      fmt::format("{} --type=merge -p {}", kubectl_command("patch", ref), shell_quoted(patch.dump())));
}

}  // namespace

void find_ignored_revocations(Graph& graph, const Snapshot& cluster) {
  for (LinkId id = 0; id < graph.links.size(); ++id) {
    const Link& held = graph.links[id];
    const ClaimRecord* record = held.is<HoldLink>() ? cluster.claim_at(graph, id) : nullptr;
    if (record == nullptr || record->view.claim.status.phase != core::Phase::revoking) continue;
    // kondctl and the SDKs release a revoked claim by themselves. If newer work supersedes a workload, the workload's
    // annotation on-replace decides what happens. Neither case is a problem.
    if (!record->is_of_gate && (!record->workload || core::is_superseded(record->view.claim))) continue;
    Node& holder = graph.nodes[held.to];
    const PodFacts* pod = cluster.pod_at(holder);
    const bool is_started_pod = pod != nullptr && !pod->gated && !pod->is_terminating && !pod->has_ended();
    const bool continues = is_started_pod || holder.is_running() || holder.presence == Node::Presence::unknown;
    if (!continues || holder.cause) continue;
    holder.cause = Cause{core::revocation_ignored_reason,
                         fmt::format("{} has asked {} to leave, but Konductor does not stop running work",
                                     graph.subject(held.from), graph.label(held.to)),
                         {how_to_stop(holder.ref, cluster.workload_at(holder))}};
  }
}

}  // namespace konductor::kondctl
