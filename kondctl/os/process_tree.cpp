#include "kondctl/os/process_tree.hpp"

#include "kondctl/os/file.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kube/os/child_process.hpp"
#include "kube/os/environment.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fmt/format.h>
#include <iterator>
#include <optional>
#include <sstream>
#include <string>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {
namespace {

std::optional<std::vector<pid_t>> children_of_thread(const std::string& directory) {
  auto text = kube::read_file(directory + "/children");
  if (!text) return std::nullopt;
  std::istringstream children(std::move(*text));
  return std::vector<pid_t>{std::istream_iterator<pid_t>(children), {}};
}

/// Returns the children of our first thread, which starts the command and adopts the orphans. Returns nothing if /proc
/// is missing, or belongs to another PID namespace.
std::optional<std::vector<pid_t>> own_children() {
  return children_of_thread(fmt::format("/proc/self/task/{}", getpid()));
}

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> children;
  for (const std::string& thread : entries_of(fmt::format("/proc/{}/task", process)))
    std::ranges::copy(children_of_thread(thread).value_or(std::vector<pid_t>{}), std::back_inserter(children));
  return children;
}

std::string own_name() {
  std::array<char, 16> name{};
  prctl(PR_GET_NAME, name.data());
  return name.data();
}

}  // namespace

void ProcessTree::adopt_orphans() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  older_groups_.insert(getpgrp());
  std::vector<pid_t> pending = own_children().value_or(std::vector<pid_t>{});
  while (!pending.empty()) {
    const pid_t process = pending.back();
    pending.pop_back();
    older_groups_.insert(getpgid(process));
    std::ranges::copy(children_of(process), std::back_inserter(pending));
  }
}

WorkProcesses ProcessTree::list(pid_t command_group, const std::vector<pid_t>& own) const {
  auto children = own_children();
  if (!children) {
    // Without /proc, one entry stands for the command's whole process group.
    const int code = kill(-command_group, 0) == 0 ? 0 : errno;
    if (code == ESRCH) return {};
    return {{.pid = -command_group, .group = command_group, .is_in_command_group = true, .may_signal = code == 0}};
  }
  // A process that exits during a walk passes its children to us, and the walk can miss them. So walk again if our
  // children have changed. A command that keeps making orphans must not delay a signal, hence the limit.
  constexpr int max_walks = 3;
  for (int walks = 1;; ++walks) {
    WorkProcesses listed = walk(*children, command_group, own);
    // The limit applies only if the listing has a process in kondctl's session, which WorkProcess calls session 0.
    const bool has_own_session = std::ranges::contains(listed, 0, &WorkProcess::session);
    // Such a process shows that the command still works. Without one, a missed process could make the work seem over.
    if (has_own_session && walks >= max_walks) return listed;
    const auto walked = std::exchange(children, own_children());
    if (!children || children == walked) return listed;
  }
}

WorkProcesses ProcessTree::walk(std::vector<pid_t> children, pid_t command_group, const std::vector<pid_t>& own) const {
  // Skip the children that are not the command's: our helpers, the processes that are older than the command, and the
  // groups of programs that kondctl runs through kube::ChildProcess, such as a credential plugin.
  std::erase_if(children, [&](pid_t child) {
    const pid_t group = getpgid(child);
    const bool is_foreign = older_groups_.contains(group) || kube::ChildProcess::awaits(group);
    return std::ranges::contains(own, child) || (is_foreign && group != command_group);
  });
  WorkProcesses listed;
  if (children.empty()) return listed;
  const std::string kondctl_name = own_name();
  const pid_t own_session = getsid(0);
  std::vector<std::pair<pid_t, pid_t>> queue;  // a process, and its parent
  queue.reserve(children.size());
  for (const pid_t child : children) queue.emplace_back(child, getpid());
  for (std::size_t next = 0; next < queue.size(); ++next) {
    const auto [pid, parent] = queue[next];
    WorkProcess process{.pid = pid, .parent = parent, .group = getpgid(pid), .session = getsid(pid)};
    if (process.group <= 0 || process.session < 0) continue;  // the process is gone
    if (process.session == own_session) process.session = 0;
    for (const pid_t child : children_of(pid)) queue.emplace_back(child, pid);
    process.is_in_command_group = process.group == command_group;
    process.may_signal = kill(pid, 0) == 0 || errno != EPERM;
    // Reading `stat` would wait for a process that is in exec(), which can hang on a mount. `status` does not wait.
    // A process whose status is unreadable is listed too, because it may well be running.
    if (const auto text = kube::read_file(fmt::format("/proc/{}/status", pid))) parse_process_status(*text, process);
    process.is_kondctl = process.name == guard_name || process.name == kondctl_name;
    if (!process.is_zombie && process.group != getpgrp()) listed.push_back(std::move(process));
  }
  return listed;
}

bool is_init_process() {
  return getpid() == 1;
}

void collect_orphans(const std::vector<pid_t>& excluded) {
  while (true) {
    siginfo_t seen{};
    // WNOWAIT leaves the child unreaped, because other code may need its exit status.
    if (waitid(P_ALL, 0, &seen, WEXITED | WNOHANG | WNOWAIT) != 0 || seen.si_pid == 0) return;
    const bool is_excluded = std::ranges::contains(excluded, seen.si_pid);
    // Other code reaps this child. Until then waitid() would return it again, so further orphans wait for a later call.
    if (is_excluded || kube::ChildProcess::awaits(seen.si_pid)) return;
    waitid(P_PID, static_cast<id_t>(seen.si_pid), &seen, WEXITED | WNOHANG);
  }
}

}  // namespace konductor::kondctl
