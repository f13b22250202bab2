#pragma once

#include "kondctl/protocol/hold/granted_claims.hpp"
#include "kondctl/protocol/hold/held_claim.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

inline constexpr Duration release_timeout = std::chrono::seconds{10};

struct StopSettings {
  Duration stop_grace = std::chrono::seconds{10};  // the time to stop in, if the TTL is long enough
  // A renewal counts until StopTimes::kill. This must be false if the work reads the clock itself.
  bool recovers = false;
};

/// The times at which work is stopped if no renewal succeeds before. All of them are before the claim is lost.
struct StopTimes {
  MonoTime terminate;  // the work must begin to stop
  MonoTime kill;       // the work must have ended
  MonoTime guard;      // the guard process ends it, if kondctl has not
};
[[nodiscard]] StopTimes stop_times(MonoTime lost_at, Duration ttl, Duration stop_grace) noexcept;

struct ClaimRenewed {
  MonoTime lost_at;
};
struct WorkEnded {
  bool succeeded = false;
  bool has_begun = true;
};
using StopEvent = std::variant<Woken, ClaimRenewed, ClaimLoss, WorkEnded>;

/// Tells the work how its claims stand.
struct HoldNotice {
  enum class State {
    granted,
    renewed,
    expiring,  // not renewed in time, but StopSettings::recovers; `renewed` or `lost` follows
    revoking,  // the holder is asked to leave; `lost` follows at times.kill
    lost,      // comes again if the times get earlier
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
    WorkEnded end;  // no success if the work was told to stop
  };
  std::vector<HoldNotice> notices;
  std::optional<Release> release;
  std::optional<MonoTime> wake_at;
};

/// Says when work under granted claims must stop. It releases them only when the work has ended, also after a loss.
class StopMachine {
 public:
  StopMachine(StopSettings settings, CombinedExpiry term);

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
  [[nodiscard]] bool is_renewable() const { return last_.allows_work() || last_.state == State::expiring; }

  StopSettings settings_;
  Duration ttl_;
  HoldNotice last_;
  bool has_ended_ = false;
  StopStep step_;
  MonoTime now_;
};

}  // namespace konductor::kondctl
