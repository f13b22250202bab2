#include "jobs/workloads/pod_start.hpp"
#include "kondctl/why/graph/build_steps.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <set>

// Finds Pods that start no container, although their status names no error. Such a Pod may pull a large image, wait for
// a volume that never mounts, or lack a scheduler. Only its age and the kubelet's Events show that it is stuck.

namespace konductor::kondctl {
namespace {

/// How long a Pod may take to start a container if it holds a claim through a scheduling gate, or if the kubelet
/// reports an error about it. Other Pods get jobs::pending_warning_after.
constexpr std::chrono::minutes usual_creation{1};

/// `error` is the kubelet's newest Warning about the Pod, or null.
Cause explain_slow_start(const Graph& graph, const ObjectRef& ref, const jobs::PendingCause& pending,
                         const std::string& age, const RefusalFacts* error) {
  std::string why;
  if (error == nullptr) {
    why = "It " + jobs::describe(pending);
  } else {
    why = fmt::format("The kubelet reports{}{}", after_colon(error->reason), after_colon(error->message));
  }
  return {not_running_reason,
          fmt::format("{} has started no container after {}. {}", graph.label(ref), age, why),
          {hint("Read its Events", kubectl_command("describe", ref))}};
}

}  // namespace

/// Gives each slow Pod a node and a cause, if the graph already has the Pod or one of its owners.
void find_slow_pods(Graph& graph, const Snapshot& cluster) {
  std::set<NodeId> gate_holders;
  for (const Link& link : graph.links)
    if (link.is<HoldLink>() && link.claim().is_of_gate) gate_holders.insert(link.to);
  const auto errors = cluster.newest_refusals(Source::Content::kubelet_errors);
  cluster.each_pod([&](const kube::NamespacedName& name, const PodFacts& pod) {
    // A Pod with a problem is explained already, and a gated Pod waits on purpose.
    if (!pod.pending || pod.problem || pod.gated) return;
    const ObjectRef ref{pod_type, name.ns, name.name};
    const auto known = graph.find(ref);
    const auto is_known = [&graph](const ObjectRef& owner) { return graph.find(owner).has_value(); };
    if (!known && std::ranges::none_of(cluster.owners_above(ref), is_known)) return;

    const auto event = errors.find(pod.uid);
    const RefusalFacts* error = event == errors.end() ? nullptr : event->second;
    // If the Pod was gated, count from when Konductor removed its scheduling gates.
    const kube::WallTime since = pod.opened ? pod.opened->since : pod.created.value_or(cluster.now);
    const bool is_urgent = error != nullptr || (known && gate_holders.contains(*known));
    const kube::WallTime due = since + (is_urgent ? kube::Duration{usual_creation} : jobs::pending_warning_after);
    if (cluster.now < due) {
      // A live view must build the graph again at that time, even if no object changes.
      graph.valid_until = std::min(graph.valid_until, due);
      return;
    }
    Node& node = graph.nodes[add_worker(graph, cluster, {ref, {}})];
    if (node.cause) return;
    node.cause = explain_slow_start(graph, ref, *pod.pending, age_of(since, cluster.now), error);
    node.tone = Colour::bad;
  });
}

}  // namespace konductor::kondctl
