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

/// One of the claims that a command must hold.
struct RequiredClaim {
  ClaimRequest request;
  ClaimSettings settings;
  bool has_identity = false;  // the claim is for one key, or another value of its kind's identity_field
  /// An optional hook that sees each step before the grant, and may turn it into a failure.
  std::function<void(ClaimStep& step)> inspect = {};

  [[nodiscard]] bool can_announce() const { return request.kind->orders_work && has_identity && request.wait; }
};

struct MultiClaimStep : MachineStep {
  std::vector<std::string> errors;
  std::vector<ErrorCause> causes;         // of the errors and the losses
  std::optional<ExitCode> finish;         // set once, if the work will not start. No claim is left
  std::optional<CombinedExpiry> granted;  // set once: the work may start now
  // The fields below are set only after `granted`.
  std::optional<MonoTime> lost_at;  // the new combined expiry, after a successful renewal
  std::vector<ClaimLoss> losses;
  std::optional<std::string> released;  // the release is over; says why claims may be left, or is empty
};

/// The state machine that acquires, holds and releases all claims of a command.
/// 1. It acquires the claims in a fixed order, and holds the earlier ones meanwhile. If one fails, it releases all.
/// 2. Consumed grants, such as units of a rate, come last. They cannot be held, and expire soon. So if there are
///    several, it first reserves each, and then confirms them together, which turns the reservations into grants.
/// 3. A primitive that can close is reserved before all others, and its claim then shows whether it is open. While it
///    is closed, the machine gives up all other claims. Its grant is confirmed only when all else is ready.
///    After an opening, the machine announces its work before it requests a lock.
/// 4. While the operator cannot decide on one claim, the machine gives up all other claims, and later starts over.
class MultiClaimMachine {
 public:
  /// The claims must be sorted by core::acquisition_rank().
  MultiClaimMachine(std::vector<RequiredClaim> required_claims, MonoTime started);

  [[nodiscard]] MultiClaimStep resume(const MachineEvent& event, Now now);
  /// Releases all claims in the next resume(), as HoldMachine does. `has_begun`: the work was started.
  void release(MonoTime until, bool has_begun, core::WorkResult result);

  [[nodiscard]] const std::vector<GrantedClaim>& granted() const { return granted_; }  // empty until all are granted
  /// Returns the claim that the work waits for at the moment, or null.
  [[nodiscard]] const ClaimRequest* awaited() const;
  [[nodiscard]] std::vector<Error> renewal_errors() const;
  /// Returns the settings for a further machine on the same driver, whose ids differ from those of all claims.
  [[nodiscard]] MachineSettings spare_settings() const;

 private:
  /// One claim from its creation to its end: first `acquiring` runs, then `holding`.
  struct Attempt {
    std::optional<ClaimMachine> acquiring;
    std::optional<HoldMachine> holding;
    ClaimOutcome::Grant grant;
    bool is_announced = false;             // the claim has core::Intent::announce, and requests no grant yet
    bool is_leaving = false;               // the claim is being withdrawn or released
    std::optional<MonoTime> queued_since;  // absent unless the claim waits in the queue
    std::optional<MonoTime> wake_at;

    [[nodiscard]] bool is_idle() const { return !acquiring && !holding; }
    [[nodiscard]] bool has_grant() const { return holding && !is_leaving; }
    [[nodiscard]] bool is_ending() const { return is_leaving || (acquiring && acquiring->state().is_withdrawn); }
  };
  /// A required claim, and the current attempt to get it.
  struct Part {
    RequiredClaim required;
    Attempt attempt = {};
  };
  /// The time from a wait for a closed primitive until the first lock is requested.
  struct Opening {
    std::optional<MonoTime> announced_at;  // since when all announcements exist
  };
  /// A part on whose claim the operator could not decide.
  struct Undecidable {
    std::size_t index = 0;
    std::string why;
  };

  void resume_part(std::size_t index, const MachineEvent& event);
  void merge_step(std::size_t index, MachineStep step);
  void on_outcome(std::size_t index, const ClaimOutcome& outcome);
  void resume_holding(std::size_t index, const MachineEvent& event);
  void on_loss(std::size_t index, ClaimLoss loss);
  void on_signal(Signal signal);
  void on_timeout();

  // Each of these takes one step, and returns false if there is nothing to do now.
  bool advance();
  bool acquire_in_order(std::size_t index);
  bool acquire_reserved();
  bool abandon_all();
  std::optional<bool> await_decision();
  std::optional<bool> await_opening();
  std::optional<bool> announce_after_opening();

  [[nodiscard]] std::optional<Undecidable> find_undecidable() const;
  [[nodiscard]] std::optional<std::size_t> next_to_give_up(std::optional<std::size_t> kept) const;
  void start_attempt(std::size_t index, core::Intent intent);
  void confirm(std::size_t index);
  void drop(std::size_t index);
  [[nodiscard]] core::ReservationState reservation_of(const Attempt& attempt) const;
  [[nodiscard]] std::vector<std::string> enclosing_of(std::size_t index) const;

  std::vector<Part> parts_;
  std::size_t reserved_from_ = 0;  // the parts from here on are reserved, and then confirmed together
  std::size_t closing_ = 0;        // the number of parts from `reserved_from_` on whose primitives can close
  MonoTime started_;
  core::WorkAge work_;  // the age of the work, taken from the first claim
  std::string user_;    // likewise
  int yields_ = 0;      // how often a reservation was given back because it blocked others for too long
  std::optional<Opening> opening_;
  std::optional<Undecidable> undecidable_;  // set until the machine starts over
  std::vector<GrantedClaim> granted_;
  std::optional<ExitCode> failure_;  // set once it is certain that the work will not start
  std::string release_errors_;
  bool is_finished_ = false;
  std::deque<MachineStep::StartWatch> watches_;  // not started yet: a step can start only one watch
  Now now_;
  MultiClaimStep step_;
};

}  // namespace konductor::kondctl
