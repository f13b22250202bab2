#pragma once

#include "core/model/upkeep.hpp"
#include "operator/claims/pod_tracker.hpp"
#include "operator/primitives/entry.hpp"
#include "operator/primitives/journal.hpp"
#include "operator/primitives/outbox.hpp"

#include <optional>
#include <string>

namespace konductor::engine {

class ClaimWriter {
 public:
  struct Uses {  // collaborators, which must outlive this object
    const core::KindDeclaration& kind;
    const PodTracker& pods;
    Outbox& outbox;
    Journal& journal;
  };
  explicit ClaimWriter(const Uses& uses) : use_(uses) {}

  /// Ends a claim: writes a terminal phase, and Events once that has succeeded.
  Attempt end(const Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, Priority priority,
              kube::Now now);
  /// Like end(), and counts the denial.
  Attempt deny(const Entry& entry, core::KnownClaim& known, const core::PhaseChange& ending, Priority priority,
               kube::Now now);
  /// Deletes a claim, or defers the claim if the request cannot be sent now.
  void remove(Entry& entry, core::KnownClaim& known, kube::Now now);

  /// Returns an explanation if writes of the claim are refused or keep failing.
  [[nodiscard]] std::optional<std::string> find_write_failure(const core::KnownClaim& known) const;

 private:
  Uses use_;
};

}  // namespace konductor::engine
