#include "kondctl/why/graph/snapshot.hpp"

#include <algorithm>

namespace konductor::kondctl {
namespace {

const kube::Resource& pods() {
  static const kube::Resource resource{"", "v1", "pods"};
  return resource;
}

const Inventory::Facts* listed_in(const Inventory::Listing* listing, const kube::NamespacedName& name) {
  if (listing == nullptr) return nullptr;
  const auto found = listing->objects().find(name);
  return found == listing->objects().end() ? nullptr : found->second.get();
}

const Inventory::Listing* listing_of_claim(const Inventory& inventory, const Graph& graph, const Link& link) {
  const auto& kind = *graph.nodes[link.primitive()].kind();
  return inventory.listing_of(Source::Content::claims, kind.claim_resource(), link.claim().object.ns);
}

}  // namespace

const Inventory::Listing* Snapshot::listing_for(const ObjectRef& worker) const {
  if (worker.type == pod_type) {
    const auto* whole = inventory.listing_of(Source::Content::pods, pods(), worker.ns);
    return whole != nullptr ? whole : inventory.listing_of(Source::Content::pod_metadata, pods(), worker.ns);
  }
  const auto types = inventory.catalogue().types;
  const auto type = std::ranges::find(types, worker.type, &jobs::WorkloadType::singular);
  return type == types.end() ? nullptr : inventory.listing_of(Source::Content::workloads, type->resource, worker.ns);
}

const Inventory::Facts* Snapshot::facts_of(const ObjectRef& worker) const {
  // With PodDetail::partial, a pending Pod is in two listings, and only the listing of pending Pods has its spec.
  const auto* pending =
      worker.type == pod_type ? inventory.listing_of(Source::Content::pending_pods, pods(), worker.ns) : nullptr;
  const auto* facts = listed_in(pending, {worker.ns, worker.name});
  return facts != nullptr ? facts : listed_in(listing_for(worker), {worker.ns, worker.name});
}

std::vector<ObjectRef> Snapshot::owners_above(const ObjectRef& worker) const {
  constexpr std::size_t max_owner_depth = 5;  // owner references can form a cycle
  std::vector<ObjectRef> owners;
  while (owners.size() < max_owner_depth) {
    const Inventory::Facts* facts = facts_of(owners.empty() ? worker : owners.back());
    const std::optional<Incarnation>* owner = nullptr;
    if (const auto* pod = std::get_if<PodFacts>(facts)) owner = &pod->owner;
    if (const auto* workload = std::get_if<WorkloadFacts>(facts)) owner = &workload->owner;
    if (owner == nullptr || !*owner) break;
    owners.push_back((*owner)->ref);
  }
  return owners;
}

const PodFacts* Snapshot::pod_at(const Node& node) const {
  const bool is_pod = node.is<WorkerNode>() && node.ref.type == pod_type && node.presence == Node::Presence::exists;
  return is_pod ? std::get_if<PodFacts>(facts_of(node.ref)) : nullptr;
}

const WorkloadFacts* Snapshot::workload_at(const Node& node) const {
  const PodFacts* pod = pod_at(node);
  return pod != nullptr ? pod->gated.get() : std::get_if<WorkloadFacts>(facts_of(node.ref));
}

const PrimitiveFacts* Snapshot::primitive_at(const Node& node) const {
  const auto* listing =
      inventory.listing_of(Source::Content::primitives, node.kind()->primitive_resource(), node.ref.ns);
  return std::get_if<PrimitiveFacts>(listed_in(listing, {node.ref.ns, node.ref.name}));
}

const ClaimRecord* Snapshot::claim_at(const Graph& graph, LinkId id) const {
  const Link& link = graph.links[id];
  if (!link.has_claim_object()) return nullptr;
  return std::get_if<ClaimRecord>(listed_in(listing_of_claim(inventory, graph, link), link.claim().object));
}

std::shared_ptr<const core::Claim> Snapshot::share_claim(const Graph& graph, LinkId id) const {
  const Link& link = graph.links[id];
  const auto& facts = listing_of_claim(inventory, graph, link)->objects().at(link.claim().object);
  return {facts, &std::get<ClaimRecord>(*facts).view.claim};
}

std::unordered_map<std::string_view, const RefusalFacts*> Snapshot::newest_refusals(Source::Content content) const {
  std::unordered_map<std::string_view, const RefusalFacts*> refusals;
  inventory.each<RefusalFacts>(content, [&](const auto&, const auto&, const RefusalFacts& event) {
    const RefusalFacts*& newest = refusals[event.uid];
    if (newest == nullptr || newest->time < event.time) newest = &event;
  });
  return refusals;
}

bool Snapshot::sees_whole_pods(const std::string& ns) const {
  return inventory.listing_of(Source::Content::pods, pods(), ns) != nullptr;
}

void Snapshot::each_pod(const std::function<void(const kube::NamespacedName&, const PodFacts&)>& visit) const {
  // An inventory has only one of these two sorts of listings, so no Pod is visited twice.
  for (const Source::Content content : {Source::Content::pods, Source::Content::pending_pods})
    inventory.each<PodFacts>(content,
                             [&visit](const Source&, const auto& name, const auto& facts) { visit(name, facts); });
}

}  // namespace konductor::kondctl
