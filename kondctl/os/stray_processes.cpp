#include "kondctl/os/stray_processes.hpp"

#include "kondctl/os/group_guard.hpp"
#include "kube/os/environment.hpp"

#include <algorithm>
#include <csignal>
#include <fmt/format.h>
#include <iterator>
#include <sstream>
#include <string_view>
#include <sys/prctl.h>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {

namespace {

/// Returns an empty text if the process is gone, or belongs to another user.
std::string proc_file(pid_t process, std::string_view name) {
  auto text = kube::read_file(fmt::format("/proc/{}/{}", process, name));
  return text ? std::move(*text) : std::string{};
}

std::string name_of(pid_t process) {
  const std::string line = proc_file(process, "comm");
  return line.substr(0, line.find('\n'));
}

/// Returns the children of the process's first thread, which also gets the orphans.
std::vector<pid_t> children_of(pid_t process) {
  std::istringstream children(proc_file(process, fmt::format("task/{}/children", process)));
  return {std::istream_iterator<pid_t>(children), {}};
}

}  // namespace

void StrayProcesses::adopt(std::string variable) {
  variable_ = std::move(variable);
  prctl(PR_SET_CHILD_SUBREAPER, 1);
}

std::vector<pid_t> StrayProcesses::orphans() const {
  std::vector<pid_t> found;
  if (variable_.empty()) return found;
  for (const pid_t child : children_of(getpid())) {
    if (('\0' + proc_file(child, "environ")).find('\0' + variable_ + '\0') != std::string::npos) found.push_back(child);
  }
  return found;
}

std::vector<pid_t> StrayProcesses::of_this_program(pid_t group) const {
  std::vector<pid_t> found;
  for (std::vector<pid_t> left = orphans(); !left.empty();) {
    const pid_t process = left.back();
    left.pop_back();
    if (getpgid(process) != group) continue;
    if (name_of(process) == name_of(getpid())) {
      found.push_back(process);
    } else {
      std::ranges::copy(children_of(process), std::back_inserter(left));
    }
  }
  return found;
}

bool StrayProcesses::kill_groups() {
  std::erase_if(killed_groups_, [](pid_t group) { return kill(-group, 0) != 0; });
  for (const pid_t orphan : orphans()) {
    const pid_t group = getpgid(orphan);
    if (getsid(orphan) != getsid(0) || group <= 1 || group == getpgrp()) continue;
    if (kill(-group, SIGKILL) == 0) killed_groups_.insert(group);
  }
  return !killed_groups_.empty();
}

std::vector<std::string> StrayProcesses::daemons() const {
  std::vector<std::string> found;
  for (const pid_t orphan : orphans()) {
    const std::string name = name_of(orphan);
    // The guard of a `run` inside the command ends by itself, and so does a `hold --stdio`.
    if (getsid(orphan) != getsid(0) && name != guard_name && name != name_of(getpid()))
      found.push_back(fmt::format("{} ({})", orphan, name));
  }
  return found;
}

}  // namespace konductor::kondctl
