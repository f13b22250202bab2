#include "kondctl/serve/parent_guard.hpp"

#include <utility>

namespace konductor::kondctl {

Result<void> ParentGuard::signal_at(CallId call, MonoTime time, int signal) {
  remove(call);
  by_time_.insert(by_call_[call] = {time, signal, call});
  if (!guard_) {
    auto started = GroupGuard::start();
    if (!started) return started.error();
    guard_ = std::move(*started);
  }
  tell_guard();
  return {};
}

void ParentGuard::forget(CallId call) {
  remove(call);
  if (!guard_) return;
  if (!by_time_.empty()) return tell_guard();
  guard_->done();
  guard_.reset();
  told_.reset();
}

void ParentGuard::remove(CallId call) {
  if (const auto old = by_call_.extract(call)) by_time_.erase(old.mapped());
}

void ParentGuard::tell_guard() {
  if (told_ == *by_time_.begin()) return;
  told_ = *by_time_.begin();
  const auto [time, signal, call] = *told_;
  guard_->kill_at(time);
  guard_->watch_process(parent_, signal);
}

}  // namespace konductor::kondctl
