#include "core/model/command_roles.hpp"
#include "core/model/failures.hpp"
#include "core/model/pause.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <ranges>

// Reports what the operator has counted in status.failures. The claims of those holders are gone, so no link leads from
// the failed work to the primitive.

namespace konductor::kondctl {
namespace {

/// spec.holder is "TYPE/NAME" for a workload, and by default the Pod's name for a claim in a Pod.
std::optional<ObjectRef> worker_of(const Snapshot& cluster, const core::FailedHolder& failed) {
  const std::size_t slash = failed.holder.find('/');
  ObjectRef ref{pod_type, failed.claim.substr(0, failed.claim.find('/')), failed.holder};
  if (slash != std::string::npos) ref = {failed.holder.substr(0, slash), ref.ns, failed.holder.substr(slash + 1)};
  return cluster.facts_of(ref) != nullptr ? std::optional(ref) : std::nullopt;
}

std::vector<Fix> how_to_find_out(const Graph& graph, const Snapshot& cluster, const ObjectRef& primitive,
                                 const core::Failures& failures) {
  std::vector<Fix> fixes;
  for (const core::FailedHolder& failed : std::views::reverse(failures.holders)) {
    const auto worker = worker_of(cluster, failed);
    if (!worker || (worker->type != pod_type && worker->type != jobs::default_types().front().singular)) continue;
    fixes.push_back(log_hint(*worker, "Read the log of " + graph.label(*worker)));
    break;
  }
  fixes.push_back(
      hint("To see when the failures began", fmt::format("kondctl history {}/{} -n {}", primitive.type,
                                                         shell_quoted(primitive.name), shell_quoted(primitive.ns))));
  return fixes;
}

/// Returns the failed holders, the Pods that request the primitive with kondctl, and the owners of both.
std::set<NodeId> affected_workers(const Graph& graph, const Snapshot& cluster, const Node& primitive,
                                  const core::Failures& failures) {
  std::set<NodeId> workers;
  const auto add = [&](const ObjectRef& worker) {
    std::vector<ObjectRef> refs = cluster.owners_above(worker);
    refs.push_back(worker);
    for (const ObjectRef& ref : refs)
      if (const auto id = graph.find(ref); id && !graph.nodes[*id].is_done) workers.insert(*id);
  };
  for (const core::FailedHolder& failed : failures.holders)
    if (const auto worker = worker_of(cluster, failed)) add(*worker);
  const kube::NamespacedName name{primitive.ref.ns, primitive.ref.name};
  cluster.each_pod([&](const kube::NamespacedName& pod, const PodFacts& facts) {
    const auto is_for_it = [&](const auto& request) {
      return request.kind == primitive.kind() && request.name == name;
    };
    if (facts.phase != "Succeeded" && std::ranges::any_of(facts.requests, is_for_it)) add({pod_type, pod.ns, pod.name});
  });
  return workers;
}

void report_failures(Graph& graph, const Snapshot& cluster, NodeId id, const nlohmann::json& object) {
  const core::Failures failures = core::failures_of(object);
  if (failures.count == 0 || condition_with(object, core::holders_failing, "True") == nullptr) return;
  Node& node = graph.nodes[id];
  const std::string fact = core::describe_failures(failures, *node.kind());
  Cause cause{core::holders_failing, fmt::format("at {}, {}", graph.subject(id), fact),
              how_to_find_out(graph, cluster, node.ref, failures)};
  if (node.cause && node.cause->reason == core::paused_after_failures) {  // the failures and the pause are one problem
    const std::string since = failures.paused_since ? " since " + kube::one_line(*failures.paused_since) : "";
    node.cause->message = fmt::format("{} grants nothing, and is paused{}, because {}", graph.subject(id), since, fact);
    node.cause->fixes.insert_range(node.cause->fixes.begin(), cause.fixes);
    cause = *node.cause;
  }
  const auto* pause = core::command_for(*node.kind(), core::Action::pause);
  if (pause != nullptr && !node.as<PrimitiveNode>().is_paused)
    cause.fixes.push_back(owners_decision("To start no more work until the cause is fixed",
                                          fmt::format("kondctl {} {} {} -n {}", node.ref.type, pause->verb,
                                                      shell_quoted(node.ref.name), shell_quoted(node.ref.ns))));
  graph.notices.push_back({{std::move(cause), {id}}, affected_workers(graph, cluster, node, failures)});
}

}  // namespace

void report_failing_holders(Graph& graph, const Snapshot& cluster) {
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    const Node& node = graph.nodes[id];
    const auto* stored = node.is<PrimitiveNode>() ? cluster.primitive_at(node) : nullptr;
    if (stored == nullptr) continue;
    if (node.as<PrimitiveNode>().is_paused && !core::is_pause_reason(node.cause->reason))
      graph.notices.push_back({{*cause_of_pause(cluster, node), {id}}});
    report_failures(graph, cluster, id, *stored->primitive.object);
  }
}

}  // namespace konductor::kondctl
