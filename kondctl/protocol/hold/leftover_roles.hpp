#pragma once

#include "kondctl/protocol/hold/work_scope.hpp"

#include <map>
#include <set>

namespace konductor::kondctl {

/// What `run` does with a leftover, which is a process of the work that outlives the command's first process.
enum class LeftoverRole {
  signalled,  // it got the SIGTERM or SIGINT that was meant for the command, and is awaited
  reader,     // it reads a pipe of the work, as in `dump > >(gzip)`, and is awaited
  survivor,   // it reads a pipe too, but may never exit. It gets no signal, and continues without the claim
  stray       // any other leftover, such as `sleep 99 &`. It is stopped
};
using RolesByPid = std::map<int, LeftoverRole>;

/// The part of RunMachine that gives each leftover its role, by its pipes and by the role of its parent.
///
/// A process that reads a pipe is a survivor, and not a reader, in two cases:
/// 1. It was given three pipes, and no leftover reads what it writes. Java and .NET start each child that way, whether
///    the child is a build server or an upload.
/// 2. A daemon or another survivor holds its input open, so the input does not end with the command. Examples are the
///    proxy of an ssh master, and `tee` beside `ssh -f`.
class LeftoverRoles {
 public:
  /// Returns the role of each process in `listed.work`, and remembers which processes have read a pipe.
  [[nodiscard]] RolesByPid assign(const CommandProcesses& listed);
  /// Makes a role permanent. Call this for a process that was sent a signal.
  void fix(int pid, LeftoverRole role) { fixed_[pid] = role; }
  /// Call this when the command is told to stop. Its foreground work then cannot become a survivor.
  void on_command_stopped(const WorkProcesses& work);
  /// Returns whether assign() has ever seen the process read a pipe.
  [[nodiscard]] bool has_read_pipe(int pid) const { return by_pipes_.contains(pid); }

 private:
  [[nodiscard]] LeftoverRole role_of(const WorkProcess& process, const WorkProcess* parent,
                                     const RolesByPid& roles) const;

  // All are keyed by pid. They only grow, because a listing can miss a process at the moment when its parent exits.
  RolesByPid fixed_;
  RolesByPid by_pipes_;        // reader or survivor. The role stays after the process has closed its input
  std::set<int> interrupted_;  // they were foreground work when the command was told to stop
};

}  // namespace konductor::kondctl
