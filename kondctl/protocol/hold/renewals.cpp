#include "kondctl/protocol/hold/renewals.hpp"

#include "kube/values/time.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>

namespace konductor::kondctl {

std::string time_left(MonoTime now, MonoTime end) {
  const Duration left = std::max(end - now, Duration{0});
  return kube::to_string(left - left % std::chrono::milliseconds{100});
}

Renewals::Renewals(const ClaimOutcome::Grant& grant, RetryDelay& delay) : ttl_(grant.ttl), lost_at_(grant.lost_at) {
  // `lost_at_ - ttl_` is when the TTL began, which stands in for the send time of a previous renewal.
  plan_after(lost_at_ - ttl_, delay);
}

kube::WallTime Renewals::next_renew_time(kube::WallTime now) {
  sent_renew_time_ = renewal_time(stored_renew_time_, sent_renew_time_, now);
  return sent_renew_time_;
}

// Renews after a third of the TTL, minus up to 10 % of jitter, so that clients which started together spread out.
void Renewals::plan_after(MonoTime sent, RetryDelay& delay) {
  const double early = delay.jitter() * 0.1;
  const double third_of_ttl = static_cast<double>(ttl_.count()) / 3.0;
  const Duration pause{static_cast<std::int64_t>(third_of_ttl * (1.0 - early))};
  slot_.plan(Operation::renew, sent + pause);
}

void Renewals::on_success(const core::Claim& claim, MonoTime sent, HoldState& state) {
  state.delay.reset();
  if (last_error_) state.note("the claim is renewed again");
  last_error_.reset();
  stored_renew_time_ = claim.spec.renew_time;
  plan_after(sent, state.delay);
  lost_at_ = std::max(lost_at_, sent + ttl_);
  state.step.lost_at = lost_at_;
}

void Renewals::on_failure(const Error& error, HoldState& state) {
  const MonoTime now = state.now.mono;
  if (!last_error_) {
    state.note(fmt::format("the claim could not be renewed; trying again for at most {}: {}", time_left(now, lost_at_),
                           error.detail),
               Topic::retry);
  }
  last_error_ = error;
  // The back-off takes at most a quarter of the time that is left, so the attempts get more frequent near the expiry.
  const Duration max_pause = std::max<Duration>((lost_at_ - now) / 4, std::chrono::milliseconds{10});
  Duration pause = std::min(state.delay.next(error), max_pause);
  // Cap Retry-After at 1 to 5 % of the TTL, so that many attempts fit in before the work must stop. The jitter keeps
  // holders that were refused together from colliding again.
  if (error.retry_after_s > 0)
    pause = std::min(pause, std::chrono::duration_cast<Duration>(ttl_ * (0.01 + 0.04 * state.delay.jitter())));
  slot_.plan(Operation::renew, now + pause);
}

}  // namespace konductor::kondctl
