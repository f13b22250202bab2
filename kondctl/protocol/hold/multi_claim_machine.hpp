#pragma once

#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/hold/granted_claims.hpp"
#include "kondctl/protocol/hold/hold_machine.hpp"

#include <cstddef>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// One of the needs of a command.
struct RequiredClaim {
  ClaimRequest request;
  ClaimSettings settings;
  bool has_identity = false;  // the claim has a value in its kind's identity_field
  /// Sees each step up to the grant, and may turn it into a failure. May be empty.
  std::function<void(ClaimStep& step)> inspect = {};
};

struct MultiClaimStep : MachineStep {
  std::vector<std::string> errors;
  std::vector<ErrorCause> causes;         // of the errors and the losses
  std::optional<ExitCode> finish;         // set once, if the work will not start. No claim is left
  std::optional<CombinedExpiry> granted;  // set once: the work may start now
  // Only after that.
  std::optional<MonoTime> lost_at;  // a renewal has succeeded
  std::vector<ClaimLoss> losses;
  std::optional<std::string> released;  // why claims may be left behind; empty: none is
};

/// Gets one or more claims, holds them and releases them. It asks for one after the other, and holds the earlier ones
/// meanwhile. If it cannot get all, it gives back those that it has. docs/decisions/0035 has the rules.
class MultiClaimMachine {
 public:
  /// `needs` are in the order of core::acquisition_rank().
  MultiClaimMachine(std::vector<RequiredClaim> needs, MonoTime started);

  [[nodiscard]] MultiClaimStep resume(const MachineEvent& event, Now now);
  /// Releases all claims in the next resume(), as HoldMachine does. `has_begun` says whether any work has.
  void release(MonoTime until, bool has_begun, bool succeeded);

  /// Empty until all are granted.
  [[nodiscard]] const std::vector<GrantedClaim>& granted() const { return granted_; }
  /// Returns the claim that the work waits for at the moment, or null.
  [[nodiscard]] const ClaimRequest* awaited() const;
  /// Returns why claims cannot be renewed.
  [[nodiscard]] std::vector<Error> renewal_problems() const;

 private:
  /// One claim for a need, from its creation to its end.
  struct Attempt {
    std::optional<ClaimMachine> asking;
    std::optional<HoldMachine> holding;
    ClaimOutcome::Grant grant;
    bool is_announced = false;
    bool is_leaving = false;  // the claim is being withdrawn or released
    std::optional<MonoTime> queued_since;
    std::optional<MonoTime> wake_at;

    [[nodiscard]] bool is_idle() const { return !asking && !holding; }
    [[nodiscard]] bool has_grant() const { return holding && !is_leaving; }
  };
  struct Part {
    RequiredClaim need;
    Attempt attempt = {};
  };

  void drive(std::size_t index, const MachineEvent& event);
  void take(std::size_t index, MachineStep step);
  void on_outcome(std::size_t index, const ClaimOutcome& outcome);
  void on_holding(std::size_t index, const MachineEvent& event);
  void on_signal(Signal signal);
  void on_timeout();

  // Each returns whether it has changed something.
  bool advance();
  bool take_in_order(std::size_t index);
  bool take_together();
  bool wind_up();

  void op(std::size_t index, core::Intent intent);
  void confirm(std::size_t index);
  void drop(std::size_t index);
  [[nodiscard]] core::ReservationState reservation_of(const Attempt& attempt) const;
  [[nodiscard]] std::vector<std::string> enclosing_of(std::size_t index) const;

  std::vector<Part> parts_;
  std::size_t reserved_from_ = 0;  // the parts from here on are reserved, and then confirmed together
  MonoTime started_;
  core::WorkAge work_;  // that of the first claim
  int yields_ = 0;      // of core::next_reservation_step()
  std::vector<GrantedClaim> granted_;
  std::optional<ExitCode> failure_;  // there will be no joint grant
  std::string problems_;             // of the releases
  bool is_finished_ = false;
  std::deque<MachineStep::StartWatch> watches_;  // a step has room for one
  Now now_;
  MultiClaimStep step_;
};

}  // namespace konductor::kondctl
