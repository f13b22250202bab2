#pragma once

#include "kube/client/clock.hpp"
#include "kube/values/error.hpp"

#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>

namespace konductor::kondctl {

/// The name of the guard's process, as `ps` shows it.
inline constexpr const char* guard_name = "run-guard";

/// Starts and controls the guard, a watchdog process that keeps work from outliving its claim. The guard kills a
/// process group when this process dies, or at a deadline, which covers a frozen kondctl. It has its own session and
/// none of our files, and only SIGKILL ends it. If it is killed, on_sigchld() starts a new guard.
class GroupGuard {
 public:
  static Result<std::unique_ptr<GroupGuard>> start();
  ~GroupGuard();  // lets the guard kill the group, unless done() was called
  GroupGuard(const GroupGuard&) = delete;
  GroupGuard& operator=(const GroupGuard&) = delete;

  /// Tells the guard which group to kill. The leader must be our unreaped child, so that its id cannot be reused.
  void watch(pid_t group);
  /// Call this when the watched group is empty, because its id can be reused. Groups with variable() stay watched.
  void forget_group();
  /// Returns NAME=VALUE for the command's environment. The guard also kills every other group of our session in which a
  /// process has this variable: `timeout` and shells with job control create such groups. The value is unique to this
  /// guard, even if another process adopts our claim.
  [[nodiscard]] const std::string& variable() const { return variable_; }
  /// Tells the guard to send `signal` to one living process, instead of killing a group.
  void watch_process(pid_t process, int signal);
  /// Sets or replaces the deadline, in CLOCK_BOOTTIME. Also restarts a guard that ended at an earlier deadline.
  void kill_at(kube::MonoTime time);
  /// Tells the guard to end, because the last process of the work has ended.
  void done();
  /// Replaces a guard that was killed or suspended. Returns false if no new guard could be started.
  bool on_sigchld() { return ensure_running(); }
  [[nodiscard]] pid_t pid() const { return pid_; }

 private:
  GroupGuard() = default;
  Result<void> spawn();
  void send_orders() const;
  bool ensure_running();
  void reap(int flags);

  std::string variable_;
  pid_t pid_ = -1;  // of the guard; -1: none runs
  int socket_ = -1;
  pid_t target_ = 0;  // see Orders::target
  int signal_ = 0;
  bool done_ = false;
  std::optional<kube::MonoTime> kill_at_;  // absent: only when this process is gone
};

}  // namespace konductor::kondctl
