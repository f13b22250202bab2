#include "kondctl/os/process_tree.hpp"

#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/process_access.hpp"
#include "kube/os/child_process.hpp"
#include "kube/os/environment.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fmt/format.h>
#include <iterator>
#include <optional>
#include <sstream>
#include <string>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {
namespace {

namespace fs = std::filesystem;

/// Returns nothing if the directory is gone, or belongs to another user.
std::vector<fs::path> entries_of(const std::string& directory) {
  std::vector<fs::path> entries;
  std::error_code error;
  for (fs::directory_iterator entry(directory, error); !error && entry != fs::end(entry); entry.increment(error))
    entries.push_back(entry->path());
  return entries;
}

std::optional<std::vector<pid_t>> children_of_thread(const std::string& directory) {
  auto text = kube::read_file(directory + "/children");
  if (!text) return std::nullopt;
  std::istringstream children(std::move(*text));
  return std::vector<pid_t>{std::istream_iterator<pid_t>(children), {}};
}

/// Our first thread starts the command, and gets the orphans. Returns nothing without /proc, and with the /proc of
/// another PID namespace.
std::optional<std::vector<pid_t>> own_children() {
  return children_of_thread(fmt::format("/proc/self/task/{}", getpid()));
}

std::vector<pid_t> children_of(pid_t process) {
  std::vector<pid_t> children;
  for (const fs::path& thread : entries_of(fmt::format("/proc/{}/task", process)))
    std::ranges::copy(children_of_thread(thread).value_or(std::vector<pid_t>{}), std::back_inserter(children));
  return children;
}

/// Returns the inode of the pipe behind a link of /proc/PID/fd, or 0. The link's mode says how the pipe was opened.
std::uint64_t pipe_behind(const fs::path& link, mode_t mode) {
  struct stat status{};
  if (lstat(link.c_str(), &status) != 0 || (status.st_mode & (S_IRUSR | S_IWUSR)) != mode) return 0;
  return stat(link.c_str(), &status) == 0 && S_ISFIFO(status.st_mode) ? status.st_ino : 0;
}

/// Returns the inode of a pipe that the process reads, or 0. kondctl's own pipes (`inherited`) do not count. Nor does
/// an unnamed pipe, except as standard input, because servers use such pipes internally.
std::uint64_t input_of(const std::string& directory, const std::set<std::uint64_t>& inherited) {
  for (const fs::path& link : entries_of(directory + "/fd")) {
    std::error_code error;
    if (link.filename() != "0" && !fs::read_symlink(link, error).is_absolute()) continue;
    if (const std::uint64_t pipe = pipe_behind(link, S_IRUSR); pipe != 0 && !inherited.contains(pipe)) return pipe;
  }
  return 0;
}

std::set<std::uint64_t> own_pipes() {
  std::set<std::uint64_t> pipes;
  for (const fs::path& link : entries_of("/proc/self/fd")) pipes.insert(pipe_behind(link, S_IRUSR));
  return pipes;
}

/// Fills in what /proc shows. An unreadable process still counts as work, because it may well be running.
void inspect(WorkProcess& process, const std::set<std::uint64_t>& inherited) {
  const std::string directory = fmt::format("/proc/{}", process.pid);
  const int opened = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const ProcessAccess access(opened);
  if (opened >= 0) close(opened);
  if (const auto text = kube::read_file(directory + "/stat")) parse_process_stat(*text, process);
  process.input = input_of(directory, inherited);
  process.output = pipe_behind(directory + "/fd/1", S_IWUSR);
}

/// Tells the work of `su -c`, `sudo` or `setsid -w` from a daemon, though both have a session of their own. It is work
/// if we may not inspect it, or if it has another user than its parent. It is also work if it shares its parent's
/// stdout or stderr, unless it is a script's background job, which ignores SIGINT.
bool works_for_parent(const WorkProcess& child) {
  const auto compare = [&child](const char* file, auto is_match) {
    struct stat own{};
    struct stat parents{};
    if (stat(fmt::format("/proc/{}/{}", child.pid, file).c_str(), &own) != 0) return errno == EACCES;
    return stat(fmt::format("/proc/{}/{}", child.parent, file).c_str(), &parents) == 0 && is_match(own, parents);
  };
  const auto is_other_user = [](const struct stat& a, const struct stat& b) { return a.st_uid != b.st_uid; };
  const auto is_same_file = [](const struct stat& a, const struct stat& b) {
    return a.st_dev == b.st_dev && a.st_ino == b.st_ino;
  };
  return child.name.empty() || compare(".", is_other_user) ||
         (!child.ignores_interrupt && (compare("fd/1", is_same_file) || compare("fd/2", is_same_file)));
}

/// Recognizes the guard of a nested `run`, and a nested `hold --stdio`. Both end by themselves.
bool is_kondctl(const WorkProcess& daemon) {
  std::array<char, 16> own_name{};
  prctl(PR_GET_NAME, own_name.data());
  return daemon.name == guard_name || daemon.name == own_name.data();
}

}  // namespace

void ProcessTree::adopt_orphans() {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  sessions_.insert(getsid(0));
  older_groups_.insert(getpgrp());
  for (std::vector<pid_t> pending = own_children().value_or(std::vector<pid_t>{}); !pending.empty();) {
    const pid_t process = pending.back();
    pending.pop_back();
    older_groups_.insert(getpgid(process));
    std::ranges::copy(children_of(process), std::back_inserter(pending));
  }
}

ProcessTree::Listing ProcessTree::list(pid_t command_group, const std::vector<pid_t>& own) {
  auto children = own_children();
  if (!children) {
    // Without /proc, one entry stands for the command's whole process group.
    const int code = kill(-command_group, 0) == 0 ? 0 : errno;
    if (code == ESRCH) return {};
    return {{{.pid = -command_group, .group = command_group, .is_in_command_group = true, .may_signal = code == 0}},
            {}};
  }
  while (true) {
    Listing listing = walk(*children, command_group, own);
    if (!listing.work.empty()) return listing;
    // A process that ended during the walk has passed its children to us. So walk again if our children have changed.
    const auto walked = std::exchange(children, own_children());
    if (!children || children == walked) return listing;
  }
}

/// Visits the descendants breadth-first, and sorts them into work and daemons by their sessions.
ProcessTree::Listing ProcessTree::walk(std::vector<pid_t> children, pid_t command_group,
                                       const std::vector<pid_t>& own) {
  std::erase_if(children, [&](pid_t child) {
    const pid_t group = getpgid(child);
    const bool is_foreign = older_groups_.contains(group) || kube::ChildProcess::awaits(group);
    return std::ranges::count(own, child) > 0 || (is_foreign && group != command_group);
  });
  Listing listing;
  if (children.empty()) return listing;
  const std::set<std::uint64_t> inherited = own_pipes();
  std::vector<std::pair<pid_t, pid_t>> queue;  // a process, and its parent
  queue.reserve(children.size());
  for (const pid_t child : children) queue.emplace_back(child, getpid());
  std::set<pid_t> work;
  for (std::size_t next = 0; next < queue.size(); ++next) {
    const auto [pid, parent] = queue[next];
    WorkProcess process{.pid = pid, .parent = parent, .group = getpgid(pid)};
    const pid_t session = getsid(pid);
    if (process.group <= 0 || session < 0) continue;
    for (const pid_t child : children_of(pid)) queue.emplace_back(child, pid);
    process.is_in_command_group = process.group == command_group;
    process.may_signal = kill(pid, 0) == 0 || errno != EPERM;
    inspect(process, inherited);
    const bool is_in_work_session = sessions_.contains(session);
    if (process.is_zombie || process.group == getpgrp() || (!is_in_work_session && is_kondctl(process))) continue;
    if (is_in_work_session || (work.contains(parent) && works_for_parent(process))) {
      sessions_.insert(session);
      work.insert(pid);
      listing.work.push_back(std::move(process));
    } else if (parent == getpid()) {
      listing.daemons.push_back(std::move(process));
    }
  }
  return listing;
}

void collect_orphans(const std::vector<pid_t>& excluded) {
  while (true) {
    siginfo_t seen{};
    if (waitid(P_ALL, 0, &seen, WEXITED | WNOHANG | WNOWAIT) != 0 || seen.si_pid == 0) return;
    if (std::ranges::find(excluded, seen.si_pid) != excluded.end() || kube::ChildProcess::awaits(seen.si_pid)) return;
    waitid(P_PID, static_cast<id_t>(seen.si_pid), &seen, WEXITED | WNOHANG);
  }
}

}  // namespace konductor::kondctl
