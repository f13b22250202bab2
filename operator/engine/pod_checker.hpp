#pragma once

#include "core/decision/claim_view.hpp"
#include "operator/claims/pod_tracker.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/kind_settings.hpp"

namespace konductor::engine {

/// Asks for Pods that the watch does not show, and finds out whether holders without a TTL may be lost.
class PodChecker {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const KindSettings& settings;
    core::ClaimView& claims;
    PodTracker& pods;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit PodChecker(const Uses& uses) : use_(uses) {}

  /// Asks for the claim's Pod, if its state is not known.
  void ask_about_pod(Entry& entry, core::KnownClaim& known, kube::Now now);
  /// Reads the Pod or the node of a holder with lifetime Pod, if it is time.
  void look_at_holder(Entry& entry, core::KnownClaim& known, kube::Now now);
  void look_at_controller(Entry& entry, core::KnownClaim& known, kube::Now now);

  void on_pod_answer(const SentPodQuestion& about, const Result<kube::Response>& answer, kube::Now now);
  void on_holder_answer(Entry& entry, core::KnownClaim& known, const SentHolderQuestion& about,
                        const Result<kube::Response>& answer, kube::Now now);

 private:
  void note_missing_pod(const SentPodQuestion& about);
  [[nodiscard]] kube::Duration holder_interval(const Entry& entry, const core::Claim& claim) const;

  Uses use_;
};

}  // namespace konductor::engine
