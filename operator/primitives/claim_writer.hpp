#pragma once

#include "core/model/upkeep.hpp"
#include "operator/claims/pod_tracker.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/outbox.hpp"

#include <string>

namespace konductor::engine {

/// The writes of claims that several parts of the operator make.
class ClaimWriter {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const core::KindDeclaration& kind;
    const PodTracker& pods;
    Outbox& outbox;
    Journal& journal;
  };
  explicit ClaimWriter(const Uses& uses) : use_(uses) {}

  /// Ends a claim: writes a terminal phase, and Events once that has succeeded.
  Attempt end(const Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, Urgency urgency,
              kube::Now now);
  /// Like end(), and counts the denial.
  Attempt deny(const Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, Urgency urgency,
               kube::Now now);
  /// Deletes a claim, or arranges another look at it.
  void remove(Entry& entry, core::KnownClaim& known, kube::Now now);

  /// Returns why the claim cannot be written, if the API server refuses that or fails again and again. Otherwise
  /// returns an empty text.
  [[nodiscard]] std::string why_unwritten(const core::KnownClaim& known) const;

 private:
  Uses use_;
};

}  // namespace konductor::engine
