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
    WorkProcesses work;     // the command's processes, which must end before the claim is released
    WorkProcesses daemons;  // orphans in sessions that are not the work's
  };

  /// Call this before the command starts. From then on orphans become children of this process, which must reap them.
  /// Descendants that already exist, and their process groups, do not count as the command's.
  void adopt_orphans();

  /// `own` lists this process's own helper children; a kube::ChildProcess need not be listed. Also call this before a
  /// signal that may end a parent, because only a living parent shows that a new session belongs to the work.
  [[nodiscard]] Listing list(pid_t command_group, const std::vector<pid_t>& own);

 private:
  [[nodiscard]] Listing walk(std::vector<pid_t> children, pid_t command_group, const std::vector<pid_t>& own);

  std::set<pid_t> older_groups_;  // process groups that existed before the command
  std::set<pid_t> sessions_;      // of the work: ours, and those that `su -c` and the like have made
};

/// Reaps orphaned processes that have ended, as a subreaper and process 1 of a container must.
void collect_orphans(const std::vector<pid_t>& excluded);

}  // namespace konductor::kondctl
