#pragma once

#include "operator/engine/access_enforcer.hpp"
#include "operator/engine/pod_checker.hpp"
#include "operator/history/history_recorder.hpp"
#include "operator/policies/serving_policy.hpp"
#include "operator/primitives/expired_holders.hpp"
#include "operator/primitives/failure_counter.hpp"

namespace konductor::engine {

/// Manages the life cycle of claims, independently of the plugin's decisions. It ends a claim when its TTL expires or
/// its Pod ends, and deletes claims that ended long ago.
class ClaimReconciler {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    const KindSettings& settings;
    core::ClaimView& claims;
    const PodTracker& pods;
    const ClaimTerms& terms;
    ServingPolicy& policy;
    AccessEnforcer& access;
    PodChecker& checker;
    ExpiredHolders& expired;
    FailureCounter& failures;
    HistoryRecorder& recorder;
    ClaimWriter& writer;
    const Outbox& outbox;
    Journal& journal;
  };
  explicit ClaimReconciler(const Uses& uses) : use_(uses) {}

  /// Reconciles the claims that the primitive's DueQueue has deferred, or whose deadline has passed.
  void reconcile_due_claims(Entry& entry, kube::Now now);

 private:
  void reconcile(Entry& entry, core::KnownClaim& known, kube::Now now);
  void check_holder(Entry& entry, core::KnownClaim& known, core::ClaimLifetime lifetime, kube::Now now);
  void take_report(Entry& entry, core::KnownClaim& known, kube::Now now);
  void await_result_of_pod(core::KnownClaim& known, const core::PhaseChange& ending);
  bool take_result_of_pod(Entry& entry, core::KnownClaim& known, kube::Now now);
  void remove_consumed(Entry& entry, core::KnownClaim& known, kube::Now now);
  void end(Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, kube::Now now);

  Uses use_;
};

}  // namespace konductor::engine
