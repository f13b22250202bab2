#include "kondctl/acquire/tenure.hpp"

#include <string>

namespace konductor::kondctl {

namespace {

Notice with_cause(Notice notice, const std::vector<std::string>& renewal_problems) {
  for (const std::string& problem : renewal_problems) {
    if (notice.allows_work() || notice.message.find(problem) != std::string::npos) continue;
    notice.message += ": " + problem;
    break;
  }
  return notice;
}

}  // namespace

TenureStep Tenure::resume(const DialogueEvent& event, Now now) {
  std::vector<Notice> notices;
  const auto tell_stop = [&](const StopEvent& news) {
    const StopStep next = stop_ ? stop_->resume(news, now.mono) : StopStep{};
    for (const Notice& notice : next.notices) notices.push_back(with_cause(notice, claims_.renewal_problems()));
    if (next.release) claims_.release(next.release->until, next.release->end.has_begun, next.release->end.succeeded);
    return next.wake_at;
  };
  if (end_) tell_stop(*end_);
  TenureStep step{claims_.resume(event, now)};
  if (step.granted) stop_.emplace(settings_, *step.granted);
  if (step.lost_at) tell_stop(ClaimRenewed{*step.lost_at});
  for (const Loss& loss : step.losses) tell_stop(loss);
  step.wake_at = earlier(step.wake_at, tell_stop(Woken{}));
  step.notices = std::move(notices);
  return step;
}

}  // namespace konductor::kondctl
