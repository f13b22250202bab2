#pragma once

#include "core/decision/claim_notes.hpp"
#include "kube/client/clock.hpp"

#include <optional>

namespace konductor::engine {

/// Collects the claims that reach one primitive after an opening (core::after_opening_annotation), so that the plugin
/// sees them together and serves them in queue order. A collection ends when no such claim has arrived for 250 ms, and
/// at the latest after 2 s. It delays only claims with the annotation, so a tenant cannot use it to delay other claims.
class OpeningCollection {
 public:
  /// Returns whether the claim is new, and follows an opening. A claim with a status has reached an operator before, so
  /// a restart does not collect it again.
  [[nodiscard]] static bool begins_to_wait(const core::Claim& claim);

  /// A claim may be added more than once.
  void add(kube::MonoTime first_seen);
  /// Returns when the collection ends, or nullopt if none is in progress.
  [[nodiscard]] std::optional<kube::MonoTime> active_until(kube::MonoTime now) const;
  /// Returns whether a decision must leave out this waiting claim.
  [[nodiscard]] bool hides(const core::KnownClaim& known, kube::MonoTime now) const;

 private:
  struct Span {
    kube::MonoTime first;
    kube::MonoTime last;
  };
  std::optional<Span> span_;  // of the latest collection
};

}  // namespace konductor::engine
