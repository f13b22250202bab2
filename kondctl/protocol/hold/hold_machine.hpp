#pragma once

#include "kondctl/protocol/hold/held_claim.hpp"
#include "kondctl/protocol/hold/renewals.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>

namespace konductor::kondctl {

/// Holds one claim. Renews it at a third of its TTL, watches it, and releases it in the end. A renewal succeeds only if
/// its answer shows the same grant.
class HoldMachine {
 public:
  HoldMachine(HeldClaim held, const MachineSettings& settings, MonoTime now);

  [[nodiscard]] HoldStep resume(const MachineEvent& event, Now now);
  /// Releases the claim in the next resume(). The machine tries that until the given time. If holders of this kind
  /// report, it first reports whether the work has `succeeded`, and waits until the operator has recorded that. It
  /// tries to report a success for as long as the claim lasts.
  void release(MonoTime until, bool succeeded = false);
  /// Like release(), for a grant under which no work has begun. A kind that hears of that gets the report. No kind
  /// hears of a failure.
  void give_back(MonoTime until);
  [[nodiscard]] MonoTime lost_at() const { return renewals_.lost_at(); }
  /// Returns why renewals have failed since the last one that succeeded. Empty if none has.
  [[nodiscard]] const std::optional<Error>& renewal_problem() const { return renewals_.problem(); }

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
    std::string problem;  // why the claim is not released yet
    std::string outcome;  // to report; empty: the claim is only deleted
    bool is_reported = false;
    bool said_delay = false;
    core::Claim claim;  // as the last GET showed it
  };

  void begin_release(MonoTime until, const char* outcome);
  void on_event(const MachineEvent& event);
  void on_response(const ResponseReceived& event);
  void on_renewal(const Result<nlohmann::json>& answer, MonoTime sent);
  void on_look(const Result<nlohmann::json>& answer);
  void on_report(Operation asked, const Result<nlohmann::json>& answer);
  void retry_report(const Error& error);
  void on_report_failed(const Error& error);
  void on_removal(const Result<nlohmann::json>& answer);
  void on_news(const WatchTracker::News& news);
  void observe(const ClaimSnapshot& seen);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void look_now() { look_.plan(Operation::refresh, state_.now.mono); }
  void send_due();
  [[nodiscard]] kube::Request compose_request(Operation op);
  [[nodiscard]] std::string describe_operation(Operation op) const;

  void lose(ClaimLoss loss);
  void lose_deleted(std::string why);
  void finish(const std::string& problem);
  [[nodiscard]] std::string what_is_left(const std::string& problem) const;

  HeldClaim held_;
  HoldState state_;
  Stage stage_ = Stage::holding;
  bool is_over_ = false;  // the claim has ended, so there is nothing to release
  Renewals renewals_;
  WatchTracker watch_;
  RequestSlot look_;
  Release release_;
};

}  // namespace konductor::kondctl
