#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <algorithm>
#include <variant>

namespace konductor::kondctl {
namespace {

constexpr Duration min_healthy_watch = std::chrono::seconds{1};
// The range of a watch's timeoutSeconds.
constexpr int min_timeout_s = 240;
constexpr int max_timeout_s = 290;

}  // namespace

void WatchTracker::adopt(std::uint64_t id, MonoTime now) {
  id_ = id;
  since_ = now;
}

int WatchTracker::begin(std::uint64_t id, MonoTime now) {
  adopt(id, now);
  return min_timeout_s + static_cast<int>(jitter_.next() * (max_timeout_s - min_timeout_s + 1));
}

std::optional<WatchTracker::Update> WatchTracker::on_event(const MachineEvent& event, MonoTime now, RetryDelay& delay) {
  if (const auto* seen = std::get_if<ObjectUpdated>(&event); seen != nullptr && has_id(seen->watch) && seen->object)
    return Update{seen->object};
  if (const auto* gone = std::get_if<ObjectDeleted>(&event); gone != nullptr && has_id(gone->watch)) return Update{};
  if (const auto* ended = std::get_if<WatchEnded>(&event); ended != nullptr && has_id(ended->watch))
    end(ended->error, now, delay);
  return std::nullopt;
}

void WatchTracker::end(const std::optional<Error>& error, MonoTime now, RetryDelay& delay) {
  id_ = 0;
  if (error && error->code == Errc::forbidden) {
    polling_ = true;
    poll_at_ = now + poll_delay_;
    return;
  }
  // After a normal end or an expired resourceVersion, GET at once. Back off if the watch was very short.
  const bool is_routine = !error || error->code == Errc::expired;
  const bool has_lasted = now - since_ >= min_healthy_watch;
  poll_at_ = now;
  if (!is_routine || !has_lasted) poll_at_ += delay.next(error.value_or(Error{}));
}

void WatchTracker::plan_poll(MonoTime now) {
  poll_delay_ = std::min(poll_delay_ * 2, max_poll_delay_);
  poll_at_ = now + poll_delay_;
}

}  // namespace konductor::kondctl
