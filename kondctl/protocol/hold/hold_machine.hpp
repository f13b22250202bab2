#pragma once

#include "core/model/work_result.hpp"
#include "kondctl/protocol/hold/held_claim.hpp"
#include "kondctl/protocol/hold/renewals.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::kondctl {

/// The state machine that holds one granted claim. It renews the claim after each third of its TTL, watches it, and
/// finally releases it. A renewal counts only if its response shows the same grant.
class HoldMachine {
 public:
  HoldMachine(HeldClaim held, const MachineSettings& settings, MonoTime now);

  [[nodiscard]] HoldStep resume(const MachineEvent& event, Now now);
  /// Starts the release in the next resume(), and retries until `until`. If the kind wants to know the result, that is
  /// first written to spec.outcome. Such a report of a success is retried for as long as the claim lasts.
  void release(MonoTime until, core::WorkResult result = core::WorkResult::unknown);
  /// Like release(), if no work has begun. Reports no failure, but "unused" if the kind wants to know that.
  void give_back(MonoTime until);
  [[nodiscard]] MonoTime lost_at() const { return renewals_.lost_at(); }
  [[nodiscard]] const std::optional<Error>& renewal_error() const { return renewals_.last_error(); }

 private:
  enum class Stage {
    holding,
    lost,       // the machine only waits for release()
    releasing,  // sends DELETE until the claim is gone
    finished
  };
  enum class Due { expiry, release_over };
  struct Release {
    RequestSlot slot;
    MonoTime until;
    std::string problem;       // why the claim is not released yet
    std::string outcome;       // to report; empty: there is none, or the operator has recorded it
    bool is_reported = false;  // spec.outcome is on the claim
    bool noted_delay = false;  // the user was told that the success is not stored yet
  };

  void begin_release(MonoTime until, const char* outcome);
  void on_event(const MachineEvent& event);
  void on_response(const ResponseReceived& event);
  void on_renewal(const Result<nlohmann::json>& response, MonoTime sent);
  void on_refresh(const Result<nlohmann::json>& response);
  void on_report(Operation op, const Result<nlohmann::json>& response);
  [[nodiscard]] bool awaits_deletion() const;
  void retry_report(const Error& error);
  void on_report_failed(const Error& error);
  void withdraw();
  void on_update_after_report(const WatchTracker::Update& update);
  void on_deleted(const Result<nlohmann::json>& response);
  void on_update(const WatchTracker::Update& update);
  void observe(const ClaimSnapshot& seen);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void refresh_now() { refresh_.plan(Operation::refresh, state_.now.mono); }
  void send_due();
  [[nodiscard]] kube::Request compose_request(Operation op);
  [[nodiscard]] std::string describe_operation(Operation op) const;

  void lose(ClaimLoss loss);
  void lose_deleted(std::string why);
  void finish(const std::string& problem);
  [[nodiscard]] std::string describe_failed_release(const std::string& problem) const;

  HeldClaim held_;
  HoldState state_;
  Stage stage_ = Stage::holding;
  bool is_over_ = false;  // there is nothing to release: the claim has ended, or it outlasts the command
  bool is_revoked_ = false;
  std::string version_;  // the claim's last known resourceVersion, the precondition of a report; may be empty
  Renewals renewals_;
  WatchTracker watch_;
  RequestSlot refresh_;
  Release release_;
};

}  // namespace konductor::kondctl
