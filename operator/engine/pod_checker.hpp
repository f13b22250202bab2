#pragma once

#include "core/decision/claim_view.hpp"
#include "operator/claims/pod_tracker.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/kind_settings.hpp"

namespace konductor::engine {

/// Looks up Pods that the watch does not show. It also checks whether holders without a TTL are still alive. Such
/// holders never expire, so a failed check is only reported, in a condition of the primitive.
class PodChecker {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const KindSettings& settings;
    core::ClaimView& claims;
    PodTracker& pods;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit PodChecker(const Uses& uses) : use_(uses) {}

  /// Sends a GET for the claim's Pod, if the Pod's state is unknown.
  void look_up_pod(Entry& entry, core::KnownClaim& known, kube::Now now);
  /// Returns how the claim's Pod, which has ended, did so. Returns nothing while a GET has to find that out.
  std::optional<core::WorkResult> read_result(Entry& entry, core::KnownClaim& known, Priority priority, kube::Now now);
  /// Periodically reads the Pod, and then the node, of a holder with lifetime Pod.
  void check_liveness(Entry& entry, core::KnownClaim& known, kube::Now now);
  /// Notes whether the controller of a claim with lifetime UntilReleased still renews it.
  void check_controller(Entry& entry, core::KnownClaim& known, kube::Now now);

  void on_lookup_response(const SentPodLookup& sent, const Result<kube::Response>& response, kube::Now now);
  void on_liveness_response(Entry& entry, core::KnownClaim& known, const SentLivenessCheck& sent,
                            const Result<kube::Response>& response, kube::Now now);

 private:
  void send_lookup(Entry& entry, core::KnownClaim& known, Priority priority, kube::Now now);
  void note_missing_pod(const SentPodLookup& sent);
  [[nodiscard]] kube::Duration liveness_interval(const Entry& entry, const core::Claim& claim) const;

  Uses use_;
};

}  // namespace konductor::engine
