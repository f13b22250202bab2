#include "kube/client/retry.hpp"

#include <algorithm>
#include <cstdint>

namespace konductor::kube {
namespace {

Duration doubled(Duration first, int times, int max_doublings) {
  return first * (std::int64_t{1} << std::min(times, max_doublings));
}

}  // namespace

void Retry::fail(const Error& error, const Pauses& pauses, MonoTime now) {
  Duration pause = pauses.max;
  if (is_retryable(error.code)) pause = std::min(doubled(pauses.first, failures, /*max_doublings=*/10), pauses.max);
  ++failures;
  not_before = now + std::max(pause, requested_pause(error.retry_after_s));
}

/// Unlike fail(), this counts the call before it doubles. So the pause is between 2 and 128 times `first`.
void Retry::poll_later(Duration first, MonoTime now) {
  ++failures;
  not_before = now + doubled(first, failures, /*max_doublings=*/7);
}

Duration requested_pause(int retry_after_s) noexcept {
  constexpr int max_seconds = 30;
  return std::chrono::seconds{std::clamp(retry_after_s, 0, max_seconds)};
}

Duration Backoff::next(double jitter, Duration at_least) {
  // This comparison makes NaN count as 0.
  const double fraction = jitter > 0 ? std::min(jitter, 1.0) : 0.0;
  const Duration step = std::min(next_, max_);
  const Duration half = step / 2;
  const Duration random_part{static_cast<Duration::rep>(fraction * static_cast<double>((step - half).count()))};
  const Duration delay = half + random_part;
  next_ = step > max_ / 2 ? max_ : step * 2;
  // Retry-After gets jitter too, so that clients that were throttled together do not retry together.
  return std::max(delay, std::chrono::duration_cast<Duration>(at_least * (1 + fraction / 2)));
}

}  // namespace konductor::kube
