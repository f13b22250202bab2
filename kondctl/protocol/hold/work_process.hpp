#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// A living process of the work of `run`: the command's first process, or a descendant that is no daemon.
struct WorkProcess {
  int pid = 0;  // as for kill(2): without /proc, one negative entry stands for the command's process group
  int parent = 0;
  int group = 0;
  std::string name = {};             // empty if kondctl may not read it
  bool is_in_command_group = false;  // signals that kondctl passes on reach it
  bool may_signal = true;            // false: kill(2) fails with EPERM
  bool is_zombie = false;
  bool ignores_interrupt = false;  // as the background jobs of a shell script do
  // Inodes of the pipes that it reads and writes, or 0. Pipes that kondctl inherited are no input from the work.
  std::uint64_t input = 0;   // on standard input, or a named pipe that the process has opened for reading
  std::uint64_t output = 0;  // on standard output
};

/// Each parent comes before its children.
using WorkProcesses = std::vector<WorkProcess>;

/// Takes the name, the state and the ignored signals from the text of /proc/PID/stat.
void parse_process_stat(std::string_view stat, WorkProcess& process);

/// Returns the processes to signal in order to reach all the work. A child in another process group is left out,
/// because its parent forwards signals, as `timeout` and kondctl do.
[[nodiscard]] WorkProcesses signal_recipients(std::span<const WorkProcess> processes);

/// Returns "process 12 (gzip)" or "processes 12 (gzip), 13 (tee)". A long list ends with "and 30 more".
[[nodiscard]] std::string describe(std::span<const WorkProcess> processes);

}  // namespace konductor::kondctl
