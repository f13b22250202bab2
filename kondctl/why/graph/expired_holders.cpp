#include "core/decision/expired_holder.hpp"
#include "kondctl/tables/primitive_tables.hpp"
#include "kondctl/why/graph/build_steps.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

// Finds Pods that still run although their claim has expired, so that a limit no longer counts them.
//
// The operator reports the same Pods in the primitive's condition HolderExpired.

namespace konductor::kondctl {
namespace {

bool holds_again(const Graph& graph, const Snapshot& cluster, NodeId primitive, const core::Claim& expired) {
  const Node& node = graph.nodes[primitive];
  return std::ranges::any_of(node.links, [&](LinkId id) {
    if (graph.nodes[graph.links[id].to].ref.name != expired.spec.pod_name) return false;
    const auto* held = cluster.claim_at(graph, id);
    return held != nullptr && held->view.claim.spec.pod_uid == expired.spec.pod_uid &&
           core::is_acquired_again(expired, held->view.claim, *node.kind());
  });
}

std::map<NodeId, std::set<NodeId>> add_expired_pods(Graph& graph, const Snapshot& cluster) {
  std::map<NodeId, std::set<NodeId>> pods;
  const auto add = [&](const Source& source, const kube::NamespacedName& name, const ClaimRecord& record) {
    const core::Claim& claim = record.view.claim;
    // A client that has asked for a TTL stops its work in time, so only an expiry by the default lifetime counts.
    if (!core::has_expired_by_default(claim, *source.kind, core::ClaimLifetime::unspecified)) return;
    const ObjectRef ref{pod_type, name.ns, claim.spec.pod_name};
    const auto* pod = std::get_if<PodFacts>(cluster.facts_of(ref));
    if (pod == nullptr || pod->uid != claim.spec.pod_uid || pod->has_ended()) return;
    // `listed` is null if the user may not list the primitives. kondctl then assumes that the primitive exists.
    const auto* listed = cluster.inventory.listing_of(Source::Content::primitives, source.kind->primitive_resource(),
                                                      claim.spec.primitive.ns);
    if (listed != nullptr && !listed->objects().contains(claim.spec.primitive)) return;  // it was deleted
    const NodeId primitive = add_primitive(graph, cluster, *source.kind, claim.spec.primitive);
    if (!holds_again(graph, cluster, primitive, claim)) pods[primitive].insert(add_worker(graph, cluster, {ref, {}}));
  };
  cluster.inventory.each<ClaimRecord>(Source::Content::claims, add);
  return pods;
}

/// Returns a cause if the primitive has the condition HolderExpired. If the user may not read the primitive, returns a
/// cause if kondctl has found such `pods` itself.
std::optional<Cause> cause_of_expiry(const Graph& graph, const Snapshot& cluster, NodeId id,
                                     const std::set<NodeId>& pods) {
  const Node& node = graph.nodes[id];
  if (const auto* stored = cluster.primitive_at(node)) {
    const auto* condition = condition_with(*stored->primitive.object, core::holder_expired, "True");
    if (condition == nullptr) return std::nullopt;
    Cause cause{core::holder_expired, graph.subject(id) + after_colon(kube::text_at(*condition, "message"))};
    if (stored->primitive.lifetime != core::ClaimLifetime::pod)
      cause.fixes.push_back(
          safe_fix("Prevent it for other Pods",
                   kubectl_command("patch", node.resource()) + R"( --type merge -p '{"spec":{"lifetime":"Pod"}}')"));
    return cause;
  }
  if (pods.empty()) return std::nullopt;
  std::vector<std::string> names;
  for (auto pod = pods.begin(); pod != pods.end() && names.size() < core::max_named_expired_holders; ++pod)
    names.push_back(graph.nodes[*pod].ref.ns + "/" + graph.nodes[*pod].ref.name);
  return Cause{core::holder_expired,
               graph.subject(id) + after_colon(core::about_expired_holders(*node.kind(), names, pods.size())),
               {hint("To prevent it, acquire with --lifetime pod")}};
}

}  // namespace

void add_expired_holders(Graph& graph, const Snapshot& cluster) {
  auto pods = add_expired_pods(graph, cluster);
  for (NodeId id = 0; id < graph.nodes.size(); ++id) {
    if (!graph.nodes[id].is<PrimitiveNode>()) continue;
    const std::set<NodeId>& expired_pods = pods[id];
    auto cause = cause_of_expiry(graph, cluster, id, expired_pods);
    if (!cause) continue;
    // Do not suggest ending a holder that reports its outcome: its work may be half done.
    if (expired_pods.size() == 1 && !graph.nodes[id].kind()->holders_report)
      cause->fixes.push_back(
          deletion_fix(graph.nodes[*expired_pods.begin()].ref, "If its work does harm, end the Pod"));
    std::set<NodeId> workers = expired_pods;
    for (const NodeId pod : expired_pods) {
      const auto* facts = cluster.pod_at(graph.nodes[pod]);
      if (facts == nullptr || !facts->owner) continue;
      if (const auto owner = graph.find(facts->owner->ref)) workers.insert(*owner);
    }
    std::vector<NodeId> nodes = {id};
    nodes.append_range(workers);
    graph.uncounted_work.push_back({std::move(*cause), std::move(nodes)});
  }
}

}  // namespace konductor::kondctl
