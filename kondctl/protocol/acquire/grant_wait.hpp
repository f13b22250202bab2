#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"
#include "kondctl/protocol/acquire/closing_lookup.hpp"
#include "kondctl/protocol/acquire/holder_lookup.hpp"
#include "kondctl/protocol/acquire/position_lookup.hpp"
#include "kondctl/protocol/acquire/waiting_claim.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/machine/progress.hpp"
#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <variant>

namespace konductor::kondctl {

/// The stage of ClaimMachine in which the claim exists. Watches and renews the claim until it is granted or has ended.
/// Each new state goes to observe(). A grant goes on to accept_grant(), which renews it if too little TTL may be left,
/// or if the grant must be confirmed (core::needs_confirmation()).
class GrantWait {
 public:
  /// The claim is of no use. ClaimMachine deletes it, and creates a new claim.
  struct Recreate {};
  /// ClaimMachine withdraws the claim, and then ends with `outcome`.
  struct GiveUp {
    ClaimOutcome outcome;
  };
  /// The result of an event. std::monostate: the claim still waits. ClaimOutcome: the machine ends.
  using Next = std::variant<std::monostate, Recreate, GiveUp, ClaimOutcome>;

  explicit GrantWait(ClaimContext& context);  // `context` must outlive this object

  /// `sent` is the send time of the API request that returned the claim.
  [[nodiscard]] Next begin(const OwnClaim& claim, MonoTime sent);
  [[nodiscard]] Next resume(const MachineEvent& event);
  void end();  // later responses about the claim are ignored
  /// Removes the claim's intent with the next renewal. This is unrelated to core::needs_confirmation().
  void confirm();
  [[nodiscard]] bool is_confirmed() const { return claim_.is_confirmed; }

  void send_due();
  void report_progress();
  [[nodiscard]] std::optional<MonoTime> wake_at() const;

  [[nodiscard]] const ClaimSnapshot& view() const { return claim_.view; }  // as last seen; call begin() first
  /// Returns whether the claim was already granted when this process adopted it.
  [[nodiscard]] bool was_found_holding() const { return claim_.found_holding; }
  /// Returns when to call recheck_primitive(). `first` is the time for the first call.
  [[nodiscard]] std::optional<MonoTime> recheck_at(MonoTime first) const;
  /// Reads the primitive again, whose status may say why no operator has replied.
  void recheck_primitive();

 private:
  Next on_response(const ResponseReceived& event);
  Next on_refresh(const Result<nlohmann::json>& response, MonoTime sent);
  Next on_grant_renewal(const Result<nlohmann::json>& response, MonoTime sent);
  Next on_waiting_renewal(const Result<nlohmann::json>& response, MonoTime sent);

  Next observe(const ClaimSnapshot& view, std::optional<MonoTime> sent);
  Next on_pending(std::optional<MonoTime> sent);
  std::optional<Next> reconsider_denial();
  Orphans delete_orphans();
  Next on_expiry();
  Next on_refusal();
  Next on_revocation();
  Next on_gone();
  Next consume_grant();
  std::optional<Next> await_closing_time();
  Next on_closing_read();
  Next await_recorded_outcome();
  Next accept_grant();
  Next on_renewed_grant(MonoTime sent);
  [[nodiscard]] ClaimOutcome granted_until(MonoTime lost_at) const;
  Next retry(Operation op, const Error& error);

  void watch();
  kube::Request compose_request(Operation op);
  [[nodiscard]] bool has_other_note() const;
  [[nodiscard]] ScriptState state_of_script() const;
  [[nodiscard]] bool replaces_script() const;
  [[nodiscard]] Duration ttl() const;
  [[nodiscard]] Duration renewal_pause() const;
  [[nodiscard]] bool lasts_with_pod() const;

  ClaimContext& context_;
  WaitingClaim claim_;
  RequestSlot slot_;         // for GETs, and for the renewal of a granted claim
  RequestSlot renewal_;      // keeps a waiting claim alive if it has no Pod or reserves; also removes an intent
  PositionLookup position_;  // the queue position, for messages
  HolderLookup holders_;     // the names of the holders, for messages
  ClosingLookup closing_;
  WatchTracker watch_;
  // The back-off for renewals that meet a conflict. The GETs between them succeed, and would reset context_.delay.
  RetryDelay conflict_delay_;
  kube::WallTime renew_time_;                      // renewTime of the last renewal
  std::optional<MonoTime> first_slow_renewal_at_;  // when the first response to a renewal came too late to rely on
  std::optional<MonoTime> rechecked_at_;
  bool noted_no_renewal_ = false;  // the user was told that the waiting claim cannot be renewed
  bool noted_holders_ = false;     // a progress message was printed since `holders_` last started
  bool is_refused_ = false;        // the claim has ended; only its message still waits for `holders_`
  ProgressReporter progress_;
};

}  // namespace konductor::kondctl
