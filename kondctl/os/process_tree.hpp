#pragma once

#include "kondctl/protocol/hold/work_process.hpp"

#include <set>
#include <sys/types.h>
#include <vector>

namespace konductor::kondctl {

/// Finds the descendants of a command in /proc, in whichever process group they are: `timeout` and a shell with job
/// control make new ones. This process is their subreaper, so none leaves the tree when its parent ends.
class ProcessTree {
 public:
  struct Listing {
    WorkProcesses work;
    WorkProcesses daemons;  // orphans in sessions that are not the work's
  };

  /// Call this before the command starts. From now on orphans become children of this process, which must collect them.
  /// The descendants that exist by now, and their process groups, are not the command's.
  void adopt_orphans();

  /// `own` are children that this process has started for itself; a kube::ChildProcess need not be among them.
  /// Call this also before a signal that may end a parent, because only the parent shows whose a new session is.
  [[nodiscard]] Listing list(pid_t command_group, const std::vector<pid_t>& own);

 private:
  [[nodiscard]] Listing walk(std::vector<pid_t> children, pid_t command_group, const std::vector<pid_t>& own);

  std::set<pid_t> older_groups_;
  std::set<pid_t> sessions_;  // of the work: ours, and those that `su -c` and the like have made
};

/// Collects orphaned processes that have ended. Process 1 of a container must do that, and so must a subreaper.
void collect_orphans(const std::vector<pid_t>& but);

}  // namespace konductor::kondctl
