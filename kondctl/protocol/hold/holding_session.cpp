#include "kondctl/protocol/hold/holding_session.hpp"

namespace konductor::kondctl {

HoldingSessionStep HoldingSession::resume(const MachineEvent& event, Now now) {
  std::vector<HoldNotice> notices;
  std::vector<ErrorCause> causes;
  // Passes an event to the StopMachine, collects its notices, and starts a release on its request. Returns its wake_at.
  const auto feed_stop_machine = [&](const StopEvent& stop_event) {
    const StopStep next = stop_ ? stop_->resume(stop_event, now.mono) : StopStep{};
    for (HoldNotice notice : next.notices) {
      const auto* loss = std::get_if<ClaimLoss>(&stop_event);
      if (loss != nullptr) names_renewal_error_ = loss->names_renewal_error;
      // A notice that stops the work also says why renewals fail, unless its message does so already.
      const auto errors = claims_.renewal_errors();
      if (!errors.empty() && !notice.allows_work() && !names_renewal_error_) {
        notice.message += ": " + errors.front().detail;
        causes.push_back(errors.front().cause);
      }
      notices.push_back(std::move(notice));
    }
    if (next.release) claims_.release(next.release->until, next.release->end.has_begun, next.release->end.result);
    return next.wake_at;
  };
  // This comes first, so that claims_.resume() already sends the release. `end_` stays set, which is harmless: the
  // StopMachine ignores all events after the end of the work.
  if (end_) feed_stop_machine(*end_);
  HoldingSessionStep step{claims_.resume(event, now)};
  if (step.granted) stop_.emplace(settings_, *step.granted);
  if (step.lost_at) feed_stop_machine(ClaimRenewed{*step.lost_at});
  for (const ClaimLoss& loss : step.losses) feed_stop_machine(loss);
  // Woken lets the StopMachine check its deadlines, and collects its first notice after the grant.
  step.wake_at = earlier(step.wake_at, feed_stop_machine(Woken{}));
  step.notices = std::move(notices);
  step.causes.append_range(causes);
  follow_closing(event, now, step);
  return step;
}

void HoldingSession::follow_closing(const MachineEvent& event, Now now, HoldingSessionStep& step) {
  if (step.granted && settings_.stops_at_closing)
    closing_.emplace(claims_.granted(), claims_.spare_settings(), now.mono);
  if (!closing_ || end_) return;
  ClosingStep next = closing_->resume(event, now, /*may_watch=*/!step.watch);
  step.send.append_range(next.send);
  step.notes.append_range(next.notes);
  if (next.watch) step.watch = std::move(next.watch);
  step.wake_at = earlier(step.wake_at, next.wake_at);
  step.closed = std::move(next.closed);
}

}  // namespace konductor::kondctl
