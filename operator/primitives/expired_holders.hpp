#pragma once

#include "core/decision/claim_view.hpp"
#include "core/model/primitive_status.hpp"
#include "operator/claims/pod_tracker.hpp"
#include "operator/primitives/entry.hpp"

#include <map>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace konductor::engine {

/// Indexes the expired claims whose Pod still runs, for the condition HolderExpired. The expired claim is the only
/// record of such a Pod, so it is not deleted while the Pod runs.
class ExpiredHolders {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    core::ClaimView& claims;
    const PodTracker& pods;
  };
  explicit ExpiredHolders(const Uses& uses) : use_(uses) {}

  /// Call this for each due claim, before the primitive's decision.
  void update(Entry& entry, const core::Claim& claim, kube::MonoTime now);
  /// Call this before an ended claim is deleted. Returns false if it must stay, as the last record of its Pod.
  bool try_release_record(const core::Claim& claim);
  void forget_claim(const std::string& uid);

  /// Adds HolderExpired=True if such a Pod exists. Adds False if none does but the stored condition is True.
  void add_condition(const core::Primitive& primitive, core::ShownStatus& shown) const;

 private:
  using Pod = std::pair<std::string, std::string>;  // "namespace/name", and UID
  struct Record {
    kube::NamespacedName primitive;
    Pod pod;
    std::string claim_key;
  };

  void drop_replaced(Entry& entry, const core::Claim& held, kube::MonoTime now);
  void drop(const std::string& uid);

  Uses use_;
  std::unordered_map<std::string, Record> records_;                            // by the UIDs of claims
  std::map<kube::NamespacedName, std::map<Pod, std::set<std::string>>> pods_;  // the same UIDs by Pod; no empty entries
  std::unordered_set<std::string> replaced_;  // UIDs of expired claims whose Pod has acquired again
};

}  // namespace konductor::engine
