#include "kube/client/pacer.hpp"

#include <algorithm>

namespace konductor::kube {
namespace {

Duration interval_at_rate(int per_second) {
  if (per_second <= 0) return Duration{0};
  return std::chrono::duration_cast<Duration>(std::chrono::seconds{1}) / per_second;
}

}  // namespace

Pacer::Pacer(int per_second, int burst)
    : interval_(interval_at_rate(per_second)), tolerance_(interval_ * (std::max(burst, 1) - 1)) {}

MonoTime Pacer::next(MonoTime now) const noexcept {
  return std::max(now, due_ - tolerance_);
}

MonoTime Pacer::reserve(MonoTime now) noexcept {
  const MonoTime at = next(now);
  due_ = std::max(due_, now) + interval_;
  return at;
}

bool Pacer::take(MonoTime now) noexcept {
  if (next(now) > now) return false;
  reserve(now);
  return true;
}

}  // namespace konductor::kube
