#pragma once

#include "claims/claim_view.hpp"
#include "claims/pod_tracker.hpp"
#include "primitives/entry.hpp"
#include "primitives/journal.hpp"
#include "primitives/kind_settings.hpp"

namespace konductor::runtime {

/// Asks for Pods that the watch does not show, and finds out whether holders without a TTL may be lost.
class PodChecker {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const KindSettings& settings;
    ClaimView& claims;
    PodTracker& pods;
    Outbox& outbox;
    Journal& journal;
    BackOff back_off;
  };
  explicit PodChecker(const Uses& uses) : use_(uses) {}

  /// Asks for the claim's Pod, if its state is not known.
  void ask_about_pod(Entry& entry, KnownClaim& known, Now now);
  /// Reads the Pod or the node of a holder with lifetime Pod, if it is time.
  void look_at_holder(Entry& entry, KnownClaim& known, Now now);
  void look_at_controller(Entry& entry, KnownClaim& known, Now now);

  void on_pod_answer(const SentPodQuestion& about, const Result<kube::Response>& answer, Now now);
  void on_holder_answer(Entry& entry, KnownClaim& known, const SentHolderQuestion& about,
                        const Result<kube::Response>& answer, Now now);

 private:
  void note_missing_pod(const SentPodQuestion& about);
  [[nodiscard]] Duration holder_interval(const Entry& entry, const Claim& claim) const;

  Uses use_;
};

}  // namespace konductor::runtime
