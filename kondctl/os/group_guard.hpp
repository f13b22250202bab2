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

/// A small process that kills a process group at a given time, or as soon as this process is gone: frozen, killed or
/// out of memory. It has a session of its own and none of our files, and only SIGKILL stops it. If somebody kills it,
/// on_sigchld() starts it again.
class GroupGuard {
 public:
  static Result<std::unique_ptr<GroupGuard>> start();
  /// Lets the guard kill the group, unless done() was called.
  ~GroupGuard();
  GroupGuard(const GroupGuard&) = delete;
  GroupGuard& operator=(const GroupGuard&) = delete;

  /// Tells the guard which group to kill. The group's leader must be a child of ours that was not collected yet, so
  /// that no other process can have its number.
  void watch(pid_t group);
  /// Call this as soon as the watched group is empty, because its number can be reused. Other groups stay watched.
  void forget_group();
  /// Returns NAME=VALUE for the environment of the watched group. The guard also kills each other group of our session
  /// in which a process has this variable: `timeout` and a shell with job control make such groups. No other guard has
  /// this value, not even that of a process which takes over our claim.
  [[nodiscard]] const std::string& variable() const { return variable_; }
  /// Tells the guard to send `signal` to one living process, instead of killing a group.
  void watch_process(pid_t process, int signal);
  /// Sets the time by CLOCK_BOOTTIME. It replaces an earlier one.
  void kill_at(kube::MonoTime time);
  /// Tells the guard to end, because the last process of the work has ended.
  void done();
  /// Call this after SIGCHLD. Replaces a guard that was killed or suspended. Returns whether there is a guard.
  bool on_sigchld();
  [[nodiscard]] pid_t pid() const { return pid_; }

 private:
  GroupGuard() = default;
  Result<void> spawn();
  void tell() const;
  void collect(int flags);

  std::string variable_;
  pid_t pid_ = -1;
  int socket_ = -1;
  pid_t target_ = 0;  // as for kill(2): a group is negative. 0: there is none
  int signal_ = 0;
  bool done_ = false;
  std::optional<kube::MonoTime> kill_at_;  // absent: only when this process is gone
};

}  // namespace konductor::kondctl
