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
  bool is_confirmed = false;                           // it is to request its grant, not only to reserve or announce
  MonoTime created_after;                              // the claim did not exist yet at this time, unless it is adopted
  std::optional<MonoTime> not_granted_at;              // when the last request was sent that showed no grant
  std::optional<kube::WallTime> first_condition_time;  // the first ClaimSnapshot::condition_time that was seen
  std::optional<Error> not_renewable;                  // why the API server refused to renew this claim

  void update(const ClaimSnapshot& seen) {
    view = seen;
    if (!first_condition_time) first_condition_time = seen.condition_time;
  }
  /// Returns whether the stored claim still only reserves or announces. The next renewal then changes that.
  [[nodiscard]] bool must_confirm() const { return is_confirmed && view.claim.spec.intent != core::Intent::acquire; }
  /// Estimates the time on the operator's clock, to tell how old the grant is. `now.server` comes from the Date header,
  /// which a proxy with a wrong clock may have set. So the claim's timestamps plus its age on our clock bound it.
  [[nodiscard]] kube::WallTime operator_time(Now now) const;
};

}  // namespace konductor::kondctl
