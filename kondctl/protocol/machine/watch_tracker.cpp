#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <algorithm>
#include <variant>

namespace konductor::kondctl {

namespace {

constexpr Duration long_watch = std::chrono::seconds{1};
constexpr int least_timeout_s = 240, most_timeout_s = 290;

}  // namespace

void WatchTracker::adopt(std::uint64_t id, MonoTime now) {
  id_ = id;
  since_ = now;
}

int WatchTracker::begin(std::uint64_t id, MonoTime now) {
  adopt(id, now);
  return least_timeout_s + static_cast<int>(jitter_.next() * (most_timeout_s - least_timeout_s + 1));
}

std::optional<WatchTracker::News> WatchTracker::follow(const MachineEvent& event, MonoTime now, RetryDelay& delay) {
  if (const auto* seen = std::get_if<ObjectUpdated>(&event); seen != nullptr && is(seen->watch) && seen->object) {
    return News{seen->object};
  }
  if (const auto* gone = std::get_if<ObjectDeleted>(&event); gone != nullptr && is(gone->watch)) return News{};
  if (const auto* ended = std::get_if<WatchEnded>(&event); ended != nullptr && is(ended->watch)) {
    end(ended->error, now, delay);
  }
  return std::nullopt;
}

void WatchTracker::end(const std::optional<Error>& error, MonoTime now, RetryDelay& delay) {
  id_ = 0;
  if (error && error->code == Errc::forbidden) {
    polling_ = true;
    look_at_ = now + poll_delay_;
    return;
  }
  // If the watch ended after its normal time, or if its resourceVersion is too old, look at once.
  const bool expected = !error || error->code == Errc::expired;
  look_at_ = now + (expected && now - since_ >= long_watch ? Duration{0} : delay.next(error.value_or(Error{})));
}

void WatchTracker::plan_look(MonoTime now) {
  poll_delay_ = std::min(poll_delay_ * 2, poll_most_);
  look_at_ = now + poll_delay_;
}

}  // namespace konductor::kondctl
