#include "kube/client/retry.hpp"

#include <algorithm>
#include <cstdint>

namespace konductor::kube {
namespace {

Duration doubled(Duration first, int times, int most_times) {
  return first * (std::int64_t{1} << std::min(times, most_times));
}

}  // namespace

void Retry::fail(const Error& error, const Pauses& pauses, MonoTime now) {
  // The server refuses the request itself (400, 422), so sending it again will not help soon.
  const auto pause = is_retryable(error.code) ? std::min(doubled(pauses.first, failures, 10), pauses.max) : pauses.max;
  ++failures;
  not_before = now + std::max(pause, requested_pause(error.retry_after_s));
}

void Retry::poll_later(Duration first, MonoTime now) {
  not_before = now + doubled(first, ++failures, 7);
}

Duration requested_pause(int retry_after_s) noexcept {
  constexpr int longest_s = 30;
  return std::chrono::seconds{std::clamp(retry_after_s, 0, longest_s)};
}

Duration Backoff::next(double jitter, Duration at_least) {
  // This comparison makes NaN count as 0.
  const double part = jitter > 0 ? std::min(jitter, 1.0) : 0.0;
  const Duration step = std::min(next_, most_);
  const Duration half = step / 2;
  const Duration delay = half + Duration{static_cast<Duration::rep>(part * static_cast<double>((step - half).count()))};
  next_ = step > most_ / 2 ? most_ : step * 2;
  // Clients that were refused together are asked for the same pause, and must not come back together.
  return std::max(delay, std::chrono::duration_cast<Duration>(at_least * (1 + part / 2)));
}

}  // namespace konductor::kube
