#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/inventory.hpp"

#include <chrono>
#include <functional>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace konductor::kondctl {

/// How long a controller may take to react to a new object before kondctl reports that.
inline constexpr kube::Duration reply_grace = std::chrono::seconds{10};

/// Look-ups in an inventory, the cache of listed objects. Each returns null if the object is missing, or the user may
/// not list it.
struct Snapshot {
  const Inventory& inventory;
  kube::WallTime now;

  [[nodiscard]] const Inventory::Listing* listing_for(const ObjectRef& worker) const;
  [[nodiscard]] const Inventory::Facts* facts_of(const ObjectRef& worker) const;
  [[nodiscard]] std::vector<ObjectRef> owners_above(const ObjectRef& worker) const;  // its controllers, nearest first
  [[nodiscard]] const PodFacts* pod_at(const Node& node) const;
  [[nodiscard]] const WorkloadFacts* workload_at(const Node& node) const;  // of a workload or a gated Pod
  [[nodiscard]] const PrimitiveFacts* primitive_at(const Node& node) const;
  [[nodiscard]] const ClaimRecord* claim_at(const Graph& graph, LinkId id) const;
  /// Returns the claim of a link, which must have one. The result stays valid when the inventory changes.
  [[nodiscard]] std::shared_ptr<const core::Claim> share_claim(const Graph& graph, LinkId id) const;
  /// Returns the newest Event of this sort for each workload, by the workload's UID.
  [[nodiscard]] std::unordered_map<std::string_view, const RefusalFacts*> newest_refusals(
      Source::Content content) const;
  [[nodiscard]] bool sees_claims(const core::KindDeclaration& kind, const std::string& ns) const {
    return inventory.listing_of(Source::Content::claims, kind.claim_resource(), ns) != nullptr;
  }
  /// Returns whether each_pod() visits the running Pods of this namespace. With PodDetail::partial it does not.
  [[nodiscard]] bool sees_whole_pods(const std::string& ns) const;
  void each_pod(const std::function<void(const kube::NamespacedName&, const PodFacts&)>& visit) const;
};

}  // namespace konductor::kondctl
