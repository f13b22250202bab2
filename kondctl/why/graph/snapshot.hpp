#pragma once

#include "kondctl/why/graph/graph.hpp"
#include "kondctl/why/graph/inventory.hpp"

#include <chrono>
#include <functional>
#include <string_view>
#include <unordered_map>

namespace konductor::kondctl {

/// How long a new object may go without an answer before that is a cause.
inline constexpr kube::Duration usual_silence = std::chrono::seconds{10};

/// The cluster as the viewer sees it at one moment. Each look-up returns null for an object that is missing or hidden.
struct Snapshot {
  const Inventory& inventory;
  kube::WallTime now;

  [[nodiscard]] const Inventory::Listing* listing_for(const ObjectRef& worker) const;
  [[nodiscard]] const Inventory::Facts* facts_of(const ObjectRef& worker) const;
  [[nodiscard]] const PodFacts* pod_at(const Node& node) const;
  [[nodiscard]] const PrimitiveFacts* primitive_at(const Node& node) const;
  [[nodiscard]] const ClaimRecord* claim_at(const Graph& graph, LinkId id) const;
  /// Returns the claim of a link that has one. It stays valid when the inventory changes.
  [[nodiscard]] std::shared_ptr<const core::Claim> share_claim(const Graph& graph, LinkId id) const;
  /// Returns the newest Event of these sources for each workload, by its UID.
  [[nodiscard]] std::unordered_map<std::string_view, const RefusalFacts*> newest_refusals(Source::Content of) const;
  /// Returns whether each_pod() has the Pods of this namespace that are running.
  [[nodiscard]] bool sees_whole_pods(const std::string& ns) const;
  void each_pod(const std::function<void(const kube::NamespacedName&, const PodFacts&)>& visit) const;
};

}  // namespace konductor::kondctl
