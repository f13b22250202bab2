#pragma once

#include "operator/engine/access_keeper.hpp"
#include "operator/engine/pod_checker.hpp"
#include "operator/policies/serving_policy.hpp"
#include "operator/primitives/expired_holders.hpp"

namespace konductor::engine {

/// Ends claims because of their TTL or their Pod, and deletes claims that ended long ago. None of this depends on a
/// plugin's decision.
class ClaimKeeper {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    core::ClaimView& claims;
    const PodTracker& pods;
    const ClaimTerms& terms;
    ServingPolicy& policy;
    AccessKeeper& access;
    PodChecker& checker;
    ExpiredHolders& expired;
    ClaimWriter& writer;
    const Outbox& outbox;
    Journal& journal;
  };
  explicit ClaimKeeper(const Uses& uses) : use_(uses) {}

  /// Does what the due claims of this primitive need.
  void keep(Entry& entry, kube::Now now);

 private:
  void look_at(Entry& entry, core::KnownClaim& known, kube::Now now);
  void remove_used(Entry& entry, core::KnownClaim& known, kube::Now now);
  void end(Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, kube::Now now);

  Uses use_;
};

}  // namespace konductor::engine
