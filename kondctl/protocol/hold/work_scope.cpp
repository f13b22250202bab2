#include "kondctl/protocol/hold/work_scope.hpp"

// A process whose session equals its pid has started that session.

namespace konductor::kondctl {
namespace {

/// Returns the pids of kondctl's own helpers: the guard of a nested `run`, and the kondctl that an SDK has started.
/// Both have a session of their own, and exit by themselves. A kondctl that runs a command is no such helper.
std::set<int> helpers_among(const WorkProcesses& processes) {
  std::set<int> helpers;
  for (const WorkProcess& process : processes) {
    if (!process.is_kondctl) {
      helpers.erase(process.parent);  // a kondctl with such a child runs a command
    } else if (process.session == process.pid) {
      helpers.insert(process.pid);
    }
  }
  return helpers;
}

}  // namespace

/// Divides the descendants of kondctl into work, survivors and daemons, and leaves out kondctl's own helper processes.
/// A session belongs to the work if a process of the work has a child in it. An orphan in such a session has lost its
/// parent, and can be listed before the process that links the session to the work. The function therefore sorts the
/// whole listing in rounds, until a round finds no further session.
///
/// Invariants:
/// 1. Each entry of `sessions` is either in `sessions_`, or the session of a child of listed work other than a kondctl.
///    The set only grows, so the loop terminates, and the last round judges every process by the complete set.
/// 2. The sessions that one call finds are not remembered. So a step becomes a daemon when its parent exits, unless
///    keep_sessions() has recorded the step's session.
///
/// Example: the command has pid 10, and has started the step 20 in the new session 20. Process 30 is an orphan in that
/// session, and the listing is 30, 10, 20. Round 1 takes 30 for a daemon, and then finds session 20 through the child
/// of process 10. Round 2 returns all three processes as work. After process 10 has exited, 20 and 30 are daemons.
CommandProcesses WorkScope::sort(const WorkProcesses& descendants) const {
  const std::set<int> helpers = helpers_among(descendants);
  std::set<int> sessions = sessions_;
  while (true) {
    const std::size_t known_sessions = sessions.size();
    CommandProcesses sorted;
    std::set<int> parents;  // the work whose children are work in any session
    std::set<int> survivors = survivors_;
    for (const WorkProcess& process : descendants) {
      if (helpers.contains(process.pid) && !sessions.contains(process.session)) continue;
      if (parents.contains(process.parent)) sessions.insert(process.session);
      const bool is_in_scope =
          is_only_command_group_ ? process.is_in_command_group : sessions.contains(process.session);
      if (survivors.contains(process.pid) || survivors.contains(process.parent)) {
        survivors.insert(process.pid);
        sorted.survivors.push_back(process);
      } else if (is_in_scope) {
        if (!process.is_kondctl) parents.insert(process.pid);  // a nested `run` adopts the daemons of its command
        sorted.work.push_back(process);
      } else {
        sorted.daemons.push_back(process);
      }
    }
    if (sessions.size() == known_sessions) return sorted;
  }
}

void WorkScope::keep_sessions(const WorkProcesses& work) {
  for (const WorkProcess& process : work) sessions_.insert(process.session);
}

void WorkScope::let_go(const WorkProcesses& processes) {
  for (const WorkProcess& process : processes) survivors_.insert(process.pid);
}

WorkProcesses roots_of(const WorkProcesses& processes) {
  std::set<int> pids;
  for (const WorkProcess& process : processes) pids.insert(process.pid);
  return filter(processes, [&pids](const WorkProcess& process) { return !pids.contains(process.parent); });
}

}  // namespace konductor::kondctl
