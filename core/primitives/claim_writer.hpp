#pragma once

#include "claims/pod_tracker.hpp"
#include "model/upkeep.hpp"
#include "primitives/entry.hpp"
#include "primitives/journal.hpp"
#include "primitives/outbox.hpp"

#include <string>

namespace konductor::runtime {

/// The writes of claims that several parts of the operator make.
class ClaimWriter {
 public:
  /// All of these must outlive this object.
  struct Uses {
    const KindDeclaration& kind;
    const PodTracker& pods;
    Outbox& outbox;
    Journal& journal;
  };
  explicit ClaimWriter(const Uses& uses) : use_(uses) {}

  /// Ends a claim: writes a terminal phase, and Events once that has succeeded.
  Attempt end(const Entry& entry, KnownClaim& known, const Ending& ending, Urgency urgency, Now now);
  /// Like end(), and counts the denial.
  Attempt deny(const Entry& entry, KnownClaim& known, const Ending& ending, Urgency urgency, Now now);
  /// Deletes a claim, or arranges another look at it.
  void remove(Entry& entry, KnownClaim& known, Now now);

  /// Returns why the claim cannot be written, if the API server refuses that or fails again and again. Otherwise
  /// returns an empty text.
  [[nodiscard]] std::string why_unwritten(const KnownClaim& known) const;

 private:
  Uses use_;
};

}  // namespace konductor::runtime
