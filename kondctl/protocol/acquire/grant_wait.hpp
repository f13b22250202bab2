#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"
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

/// Waits until an existing claim is granted. Renews the claim meanwhile, and makes sure that a grant lasts long enough.
class GrantWait {
 public:
  /// The claim has ended. The machine deletes it and asks again.
  struct AskAgain {};
  /// The machine withdraws the claim, and then ends with `verdict`.
  struct GiveUp {
    ClaimOutcome verdict;
  };
  /// The result of an event. std::monostate: the claim still waits. ClaimOutcome: the machine ends.
  using Next = std::variant<std::monostate, AskAgain, GiveUp, ClaimOutcome>;

  /// `context` must outlive this object.
  explicit GrantWait(ClaimContext& context);

  /// Begins to wait. `sent` is when the request was sent whose answer shows the claim.
  [[nodiscard]] Next begin(const EstablishedClaim& claim, MonoTime sent);
  [[nodiscard]] Next resume(const MachineEvent& event);
  /// Ends the wait. Late answers about the claim are ignored.
  void end();
  /// Removes the claim's intent, so that it asks for its grant.
  void confirm();
  [[nodiscard]] bool is_confirmed() const { return claim_.is_confirmed; }

  void send_due();
  /// Tells the user why the claim still waits.
  void tell_progress();
  [[nodiscard]] std::optional<MonoTime> wake_at() const;

  /// Returns the claim as it was last seen. Call begin() first.
  [[nodiscard]] const ClaimSnapshot& view() const { return claim_.view; }
  /// Returns whether the claim held already when this process found it.
  [[nodiscard]] bool was_found_holding() const { return claim_.found_holding; }
  /// Returns when look_again() has to be called. `first` is the time for the first call.
  [[nodiscard]] std::optional<MonoTime> look_again_at(MonoTime first) const;
  /// Looks at the primitive again, which may say why no operator has replied.
  void look_again();

 private:
  Next on_response(const ResponseReceived& event);
  Next on_refresh(const Result<nlohmann::json>& answer, MonoTime sent);
  Next on_confirm(const Result<nlohmann::json>& answer, MonoTime sent);
  Next on_renewal(const Result<nlohmann::json>& answer, MonoTime sent);

  Next observe(const ClaimSnapshot& view, std::optional<MonoTime> sent);
  Next on_pending(std::optional<MonoTime> sent);
  std::optional<Next> reconsider_denial();
  Orphans delete_orphans();
  Next refuse();
  Next on_revocation();
  Next on_gone();
  Next use_up();
  Next wait_for_record();
  Next hold();
  Next on_grant(MonoTime sent);
  [[nodiscard]] ClaimOutcome granted_until(MonoTime lost_at) const;
  Next retry(Operation op, const Error& error);

  void watch();
  kube::Request compose_request(Operation op);
  [[nodiscard]] Duration ttl() const;
  [[nodiscard]] Duration renewal_pause() const;
  [[nodiscard]] bool lasts_with_pod() const;

  ClaimContext& context_;
  WaitingClaim claim_;
  RequestSlot slot_;
  RequestSlot renewal_;  // for a claim that waits outside of a Pod, or has an intent
  PlaceInLine line_;
  HolderLookup holders_;
  WatchTracker watch_;
  // The pauses between renewals that meet a conflict. They have a back-off of their own, because the looks between them
  // succeed and reset the other one.
  RetryDelay conflict_delay_;
  kube::WallTime renew_time_;             // renewTime of the last renewal
  std::optional<MonoTime> slow_at_;       // when a renewal was first answered too late to rely on it
  std::optional<MonoTime> looked_again_;  // when look_again() was last called
  bool said_no_renewal_ = false;
  bool said_holders_ = false;
  bool is_refused_ = false;  // the claim has ended, and only the message still waits for `holders_`
  Progress progress_;
};

}  // namespace konductor::kondctl
