#include "kondctl/protocol/hold/holding_session.hpp"

namespace konductor::kondctl {

HoldingSessionStep HoldingSession::resume(const MachineEvent& event, Now now) {
  std::vector<HoldNotice> notices;
  std::vector<ErrorCause> causes;
  const auto tell_stop = [&](const StopEvent& news) {
    const StopStep next = stop_ ? stop_->resume(news, now.mono) : StopStep{};
    for (HoldNotice notice : next.notices) {
      const auto* loss = std::get_if<ClaimLoss>(&news);
      if (loss != nullptr) names_renewal_error_ = loss->names_renewal_error;
      if (const auto errors = claims_.renewal_problems();
          !errors.empty() && !notice.allows_work() && !names_renewal_error_) {
        notice.message += ": " + errors.front().detail;
        causes.push_back(errors.front().cause);
      }
      notices.push_back(std::move(notice));
    }
    if (next.release) claims_.release(next.release->until, next.release->end.has_begun, next.release->end.succeeded);
    return next.wake_at;
  };
  if (end_) tell_stop(*end_);
  HoldingSessionStep step{claims_.resume(event, now)};
  if (step.granted) stop_.emplace(settings_, *step.granted);
  if (step.lost_at) tell_stop(ClaimRenewed{*step.lost_at});
  for (const ClaimLoss& loss : step.losses) tell_stop(loss);
  step.wake_at = earlier(step.wake_at, tell_stop(Woken{}));
  step.notices = std::move(notices);
  step.causes.insert(step.causes.end(), causes.begin(), causes.end());
  return step;
}

}  // namespace konductor::kondctl
