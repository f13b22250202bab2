#pragma once

#include <set>
#include <string>
#include <sys/types.h>
#include <vector>

namespace konductor::kondctl {

/// The processes that a command leaves behind outside of its process group. `timeout` and a shell with job control make
/// new groups, and a daemon makes a new session. Without /proc none is found.
class StrayProcesses {
 public:
  /// From now on orphans become children of this process, which must collect them. Those of the command have
  /// `variable`, as NAME=VALUE, in their environment. This process may have other children.
  void adopt(std::string variable);

  /// Returns the processes of this program that the command has left in its `group`. Killed, they would not release
  /// their claims.
  [[nodiscard]] std::vector<pid_t> of_this_program(pid_t group) const;
  /// Call this after the command's group is gone. Kills the other groups of the command in our session. Returns whether
  /// a process of them is left: killed processes need a moment to go.
  [[nodiscard]] bool kill_groups();
  /// Returns "PID (NAME)" of each daemon that the command has started. Others may rely on a daemon, so it lives on.
  [[nodiscard]] std::vector<std::string> daemons() const;

 private:
  [[nodiscard]] std::vector<pid_t> orphans() const;

  std::string variable_;  // empty: adopt() was not called
  std::set<pid_t> killed_groups_;
};

}  // namespace konductor::kondctl
