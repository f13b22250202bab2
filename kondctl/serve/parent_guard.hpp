#pragma once

#include "kondctl/acquire/serve_lines.hpp"
#include "kondctl/os/group_guard.hpp"

#include <map>
#include <memory>
#include <set>
#include <tuple>

namespace konductor::kondctl {

/// One GroupGuard for all held claims that have --signal-parent. It has the earliest of their times, and runs only
/// while there is such a claim.
class ParentGuard {
 public:
  explicit ParentGuard(pid_t parent) : parent_(parent) {}

  /// Replaces the earlier time of this call. Fails if no guard can be started.
  Result<void> signal_at(CallId call, MonoTime time, int signal);
  void forget(CallId call);
  /// Call this after SIGCHLD. Returns false if a guard is needed, and cannot be started again.
  bool look() { return !guard_ || guard_->look(); }

 private:
  using Order = std::tuple<MonoTime, int, CallId>;  // with the signal
  void remove(CallId call);
  void tell_guard();

  pid_t parent_;
  std::map<CallId, Order> by_call_;
  std::set<Order> by_time_;
  std::optional<Order> told_;
  std::unique_ptr<GroupGuard> guard_;
};

}  // namespace konductor::kondctl
