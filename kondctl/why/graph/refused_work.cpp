#include "jobs/claims/reasons.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <map>

// Finds work that gives up again and again without a grant. It is in no queue, so a primitive that never serves it
// looks healthy. kondctl deletes a denied claim that did not wait, so a process outside of Pods leaves no trace.

namespace konductor::kondctl {
namespace {

struct Refusal {
  ObjectRef worker;
  std::string evidence;
  kube::WallTime time;
  bool is_repeated = false;  // this worker alone has tried more than once
};
using Refusals = std::map<NodeId, std::vector<Refusal>>;  // by primitive

Refusals find_refusals(const Graph& graph, const Snapshot& cluster) {
  constexpr auto recent = std::chrono::hours{1};
  Refusals found;
  const auto add = [&](const core::KindDeclaration& kind, const kube::NamespacedName& name, Refusal refusal) {
    const auto primitive = graph.find({kind.display_name(), name.ns, name.name});
    if (primitive && kind.mode == core::Mode::granted && refusal.time + recent > cluster.now)
      found[*primitive].push_back(std::move(refusal));
  };
  cluster.each_pod([&](const kube::NamespacedName& pod, const PodFacts& facts) {
    const auto owner = facts.owner ? graph.find(facts.owner->ref) : std::nullopt;
    if (owner && graph.nodes[*owner].is_done) return;
    for (const RequestedPrimitive& request : facts.requests)
      if (request.refused_at)
        add(*request.kind, request.name,
            {{pod_type, pod.ns, pod.name},
             fmt::format("exit code {}", request.exit_code),
             *request.refused_at,
             request.is_repeated});
  });
  cluster.inventory.each<WorkloadFacts>(
      Source::Content::workloads, [&](const auto&, const auto& name, const auto& run) {
        // With several requirements, only the message of the failure says which one was awaited.
        if (run.job.end_reason != jobs::wait_timed_out || !run.failed_at || run.needs.all.size() != 1) return;
        const jobs::Requirement& need = run.needs.all.front();
        add(*need.kind, {need.namespace_for(run.job), need.primitive},
            {{run.job.type->singular, name.ns, name.name}, jobs::wait_timed_out, *run.failed_at});
      });
  cluster.inventory.each<ClaimRecord>(
      Source::Content::claims, [&](const auto& source, const auto& name, const auto& one) {
        const core::Claim& claim = one.view.claim;
        const bool is_refused = claim.status.phase == core::Phase::denied && !core::is_superseded(claim) &&
                                !core::is_done_already(claim, *source.kind);
        // The claim of a workload or a gated Pod is explained with that workload.
        if (!is_refused || one.workload || one.is_of_gate) return;
        add(*source.kind, claim.spec.primitive,
            {{source.kind->claim.singular, name.ns, name.name},
             kube::one_line(claim.status.reason),
             kube::WallTime{kube::Duration{claim.metadata.created}}});
      });
  return found;
}

Notice notice_of(const Graph& graph, const Snapshot& cluster, NodeId primitive, std::vector<Refusal> refusals) {
  constexpr std::size_t max_named = 3;
  std::ranges::stable_sort(refusals, std::greater{}, &Refusal::time);
  Notice notice;
  std::vector<std::string> named;
  for (const Refusal& refusal : refusals) {
    if (named.size() < max_named)
      named.push_back(fmt::format("{} ({})", graph.label(refusal.worker), refusal.evidence));
    std::vector<ObjectRef> workers = cluster.owners_above(refusal.worker);
    workers.push_back(refusal.worker);
    for (const ObjectRef& worker : workers)
      if (const auto id = graph.find(worker)) notice.workers.insert(*id);
  }
  notice.finding = {{refused_repeatedly_reason,
                     fmt::format("in the last hour, work has repeatedly given up at {}: {}", graph.subject(primitive),
                                 join_with_and(std::move(named), refusals.size())),
                     {hint("To see its holders and its denied claims", status_command(graph.nodes[primitive].ref)),
                      hint("If that work must run, let it wait longer: with --wait and --timeout, or the annotation "
                           "sync.konductor.io/timeout")}},
                    {primitive}};
  return notice;
}

}  // namespace

void report_refused_work(Graph& graph, const Snapshot& cluster) {
  for (auto& [primitive, refusals] : find_refusals(graph, cluster))
    if (refusals.size() > 1 || refusals.front().is_repeated)
      graph.notices.push_back(notice_of(graph, cluster, primitive, std::move(refusals)));
}

}  // namespace konductor::kondctl
