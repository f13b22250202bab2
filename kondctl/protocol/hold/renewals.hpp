#pragma once

#include "kondctl/protocol/hold/held_claim.hpp"
#include "kondctl/protocol/machine/request_slot.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Returns how long it is from `now` to `end`, for messages: "5.7s". Returns "0s" if `end` has passed.
[[nodiscard]] std::string time_left(MonoTime now, MonoTime end);

/// Says when to renew a held claim, and when it is lost. Both count from when the last renewal was sent that succeeded,
/// not from its answer.
class Renewals {
 public:
  Renewals(const ClaimOutcome::Grant& grant, RetryDelay& delay);

  /// Holds the renewal in flight, and the next one.
  [[nodiscard]] RequestSlot& slot() { return slot_; }
  [[nodiscard]] const RequestSlot& slot() const { return slot_; }
  /// Returns when the claim is lost, unless a renewal succeeds before.
  [[nodiscard]] MonoTime lost_at() const { return lost_at_; }
  /// Returns why renewals have failed since the last one that succeeded. Absent if none has.
  [[nodiscard]] const std::optional<Error>& problem() const { return problem_; }

  /// Returns the renewTime for a renewal that is sent now.
  [[nodiscard]] kube::WallTime stamp(kube::WallTime now);
  /// Plans the renewal that follows the one sent at `sent`.
  void plan_after(MonoTime sent, RetryDelay& delay);
  /// Call this if the answer to the renewal sent at `sent` shows the same grant.
  void on_success(const core::Claim& claim, MonoTime sent, HoldState& state);
  void on_failure(const Error& error, HoldState& state);

 private:
  Duration ttl_;
  MonoTime lost_at_;
  RequestSlot slot_;
  std::string shown_;       // renewTime that the API server showed last
  kube::WallTime renewed_;  // renewTime of the last renewal
  std::optional<Error> problem_;
};

}  // namespace konductor::kondctl
