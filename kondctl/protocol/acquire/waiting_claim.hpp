#pragma once

#include "kondctl/protocol/create/claim_snapshot.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"

#include <optional>

namespace konductor::kondctl {

/// A claim that waits for its grant, and what this process knows of its past.
struct WaitingClaim {
  ClaimSnapshot view;
  bool adopted = false;
  bool found_holding = false;
  bool replace_when_over = false;
  bool is_confirmed = false;                   // the next renewal removes its intent, if it still has one
  MonoTime created_after;                      // the claim did not exist yet at this time, unless it is adopted
  std::optional<MonoTime> not_granted_at;      // when the last request was sent that showed no grant
  std::optional<kube::WallTime> first_answer;  // the first ClaimSnapshot::answered_at that was seen
  std::optional<Error> not_renewable;          // why the API server refused to renew this claim

  void update(const ClaimSnapshot& seen) {
    view = seen;
    if (!first_answer) first_answer = seen.answered_at;
  }
  [[nodiscard]] bool must_confirm() const { return is_confirmed && view.claim.spec.intent != core::Intent::acquire; }
  /// Returns the time on the operator's clock, which has stamped the grant. The Date header normally tells it. But that
  /// header may come from a proxy with a wrong clock, so the claim's age on our own clock sets bounds.
  [[nodiscard]] kube::WallTime operator_time(Now now) const;
};

}  // namespace konductor::kondctl
