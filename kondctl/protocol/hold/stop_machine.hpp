#pragma once

#include "core/model/work_result.hpp"
#include "kondctl/protocol/hold/granted_claims.hpp"
#include "kondctl/protocol/hold/held_claim.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

inline constexpr Duration release_timeout = std::chrono::seconds{10};

struct StopSettings {
  Duration stop_grace = std::chrono::seconds{10};  // from SIGTERM to SIGKILL, if the TTL is long enough
  // Whether a late renewal, before StopTimes::kill, lets the work continue. False if the work stops by its own clock.
  bool recovers = false;
  bool stops_at_closing = false;  // --on-close stop
};

/// When the work is stopped unless a renewal succeeds first. All three times are before the claim expires.
struct StopTimes {
  MonoTime terminate;  // the work must begin to stop
  MonoTime kill;       // the work must have ended
  MonoTime guard;      // the watchdog process (GroupGuard) kills the work, if kondctl has not
};
[[nodiscard]] StopTimes stop_times(MonoTime lost_at, Duration ttl, Duration stop_grace) noexcept;

struct ClaimRenewed {
  MonoTime lost_at;
};
struct WorkEnded {
  core::WorkResult result = core::WorkResult::unknown;
  bool has_begun = true;
};
using StopEvent = std::variant<Woken, ClaimRenewed, ClaimLoss, WorkEnded>;

/// Tells the work whether its claims are still held, and by when it must stop.
struct HoldNotice {
  enum class State {
    granted,
    renewed,
    expiring,  // not renewed in time, but StopSettings::recovers; `renewed` or `lost` follows
    revoking,  // the operator revokes the claim; `lost` follows at times.kill
    lost,      // repeated if the times move earlier
    overdue    // times.kill has come, and the work has not ended; the last notice
  };
  State state = State::granted;
  StopTimes times;
  MonoTime ends_at;          // the end of the claims, or of their grace period
  std::string message = {};  // why the work must stop

  [[nodiscard]] bool allows_work() const { return state == State::granted || state == State::renewed; }
};

struct StopStep {
  struct Release {
    MonoTime until;
    WorkEnded end;  // unknown if the work was told to stop
  };
  std::vector<HoldNotice> notices;
  std::optional<Release> release;
  std::optional<MonoTime> wake_at;
};

/// The state machine that decides when work must stop, from the renewals and losses of its claims. It requests the
/// release only after the work has ended, even if a claim is lost.
///
/// Example: a claim has a TTL of 60 s, and stop_grace is 10 s. If no renewal succeeds, the work is told to stop 49 s
/// after the last renewal, and is killed after 59 s. If kondctl is frozen, the guard kills the work after 59.5 s.
class StopMachine {
 public:
  StopMachine(StopSettings settings, CombinedExpiry expiry);

  [[nodiscard]] StopStep resume(const StopEvent& event, MonoTime now);

 private:
  using State = HoldNotice::State;

  void on(const Woken&) {}
  void on(const ClaimRenewed& event);
  void on(const ClaimLoss& loss);
  void on(const WorkEnded& event);
  void check_clock();
  void announce(State state, std::string message);
  [[nodiscard]] StopTimes times_before(MonoTime end) const { return stop_times(end, ttl_, settings_.stop_grace); }
  /// Returns whether a renewal can still let the work continue.
  [[nodiscard]] bool is_renewable() const { return last_.allows_work() || last_.state == State::expiring; }

  StopSettings settings_;
  Duration ttl_;
  HoldNotice last_;  // the latest notice, with the current state and times
  bool has_ended_ = false;
  StopStep step_;
  MonoTime now_;
};

}  // namespace konductor::kondctl
