#include "kondctl/protocol/hold/stop_machine.hpp"

#include "kondctl/protocol/hold/renewals.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

StopTimes stop_times(MonoTime lost_at, Duration ttl, Duration stop_grace) noexcept {
  const auto margin = std::clamp<Duration>(ttl / 20, std::chrono::milliseconds{20}, std::chrono::seconds{1});
  const Duration grace = std::min(stop_grace, ttl / 3);  // renewals need the rest of the TTL
  return {.terminate = lost_at - margin - grace, .kill = lost_at - margin, .guard = lost_at - margin / 2};
}

StopMachine::StopMachine(StopSettings settings, CombinedExpiry expiry)
    : settings_(settings), ttl_(expiry.ttl), last_{State::granted, times_before(expiry.lost_at), expiry.lost_at} {
  step_.notices.push_back(last_);
}

StopStep StopMachine::resume(const StopEvent& event, MonoTime now) {
  if (has_ended_) return {};
  now_ = now;
  // Work that watches the clock has stopped already, so a renewal that kondctl sees late must not undo the loss.
  if (!settings_.recovers) check_clock();
  std::visit([this](const auto& alternative) { on(alternative); }, event);
  if (!has_ended_) {
    check_clock();
    if (last_.state == State::lost && now >= last_.times.kill) announce(State::overdue, last_.message);
    if (last_.state != State::overdue) step_.wake_at = last_.allows_work() ? last_.times.terminate : last_.times.kill;
  }
  return std::exchange(step_, {});
}

void StopMachine::on(const ClaimRenewed& event) {
  if (!is_renewable() || event.lost_at <= last_.ends_at || now_ >= last_.times.kill) return;
  last_.ends_at = event.lost_at;
  last_.times = times_before(event.lost_at);
  // A renewal can arrive so late that even its new times tell the work to stop. It then moves only the times.
  if (now_ < last_.times.terminate) announce(State::renewed, {});
}

void StopMachine::on(const ClaimLoss& loss) {
  const MonoTime end = std::min(loss.stop_by, last_.ends_at);
  const MonoTime kill = std::min(times_before(end).kill, now_ + settings_.stop_grace);
  // A further loss matters only if the work must now end earlier.
  if (last_.state == State::overdue || (!is_renewable() && kill >= last_.times.kill)) return;
  last_.ends_at = end;
  // The work must begin to stop now. The guard keeps its distance from the kill time.
  const auto guard_delay = last_.times.guard - last_.times.kill;
  last_.times = {.terminate = now_, .kill = kill, .guard = kill + guard_delay};
  if (!loss.is_planned) return announce(State::lost, "the claim is lost: " + loss.why);
  // A revocation that follows an earlier loss or revocation is reported as `lost`.
  announce(is_renewable() ? State::revoking : State::lost, loss.why);
}

void StopMachine::on(const WorkEnded& event) {
  constexpr Duration timeout_after_loss = std::chrono::seconds{2};  // the API server is probably unreachable
  const bool holds = last_.allows_work();
  has_ended_ = true;
  const Duration timeout = holds ? release_timeout : timeout_after_loss;
  const WorkEnded end{.result = holds ? event.result : core::WorkResult::unknown, .has_begun = event.has_begun};
  step_.release = StopStep::Release{now_ + timeout, end};
}

/// Makes the changes of state that time alone causes: first those at `terminate`, and then those at `kill`.
void StopMachine::check_clock() {
  if (last_.allows_work() && now_ >= last_.times.terminate) {
    const State state = settings_.recovers ? State::expiring : State::lost;
    if (now_ < last_.ends_at) {
      announce(state, fmt::format("the claim could not be renewed, and expires in {}", time_left(now_, last_.ends_at)));
    } else {
      announce(state, "the claim could not be renewed, and may have expired");
    }
  }
  if (now_ < last_.times.kill) return;
  if (last_.state == State::expiring) on(ClaimLoss{"no renewal was answered in time", now_});
  if (last_.state == State::revoking) announce(State::lost, last_.message);
}

void StopMachine::announce(State state, std::string message) {
  last_.state = state;
  last_.message = std::move(message);
  step_.notices.push_back(last_);
}

}  // namespace konductor::kondctl
