#pragma once

#include "kondctl/protocol/create/claim_snapshot.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"

#include <optional>

namespace konductor::kondctl {

/// The claim that GrantWait waits for, and what this process knows of its history.
struct WaitingClaim {
  ClaimSnapshot view;
  bool adopted = false;                                // an earlier process of this holder created it
  bool found_holding = false;                          // it was already granted when it was adopted
  bool replace_when_over = false;                      // create a new claim when this claim has ended
  bool is_confirmed = false;                           // the next renewal removes its intent, if it still has one
  MonoTime created_after;                              // the claim did not exist yet at this time, unless it is adopted
  std::optional<MonoTime> not_granted_at;              // when the last request was sent that showed no grant
  std::optional<kube::WallTime> first_condition_time;  // the first ClaimSnapshot::condition_time that was seen
  std::optional<Error> not_renewable;                  // why the API server refused to renew this claim

  void update(const ClaimSnapshot& seen) {
    view = seen;
    if (!first_condition_time) first_condition_time = seen.condition_time;
  }
  [[nodiscard]] bool must_confirm() const { return is_confirmed && view.claim.spec.intent != core::Intent::acquire; }
  /// Estimates the operator's clock, which has stamped the grant. The API server's Date header normally gives that
  /// time. But the header may come from a proxy with a wrong clock, so the claim's age on our own clock bounds the
  /// estimate.
  [[nodiscard]] kube::WallTime operator_time(Now now) const;
};

}  // namespace konductor::kondctl
