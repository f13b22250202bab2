#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::kondctl {

/// Identifies a pipe, so that its reader and its writers can be matched. 0 stands for a file that is no pipe.
using PipeId = std::uint64_t;

/// The pipes of one process. Pipes that kondctl itself has inherited are left out, because they lead outside the work.
struct ProcessPipes {
  PipeId input = 0;  // standard input, or else a named pipe that is open for reading
  bool is_input_named = false;
  PipeId output = 0;                 // standard output
  PipeId errors = 0;                 // standard error
  std::vector<PipeId> written = {};  // all pipes that are open for writing
  bool are_hidden = false;           // kondctl may not read the descriptors, as with a file capability
};

/// A living descendant of `kondctl run`. WorkScope decides whether the process belongs to the work.
struct WorkProcess {
  int pid = 0;  // as for kill(2): without /proc, one negative entry stands for the command's process group
  int parent = 0;
  int group = 0;
  int session = 0;                   // 0: the session of kondctl
  std::string name = {};             // empty if kondctl may not read it
  bool is_in_command_group = false;  // signals that kondctl passes on reach it
  bool may_signal = true;            // false: kill(2) fails with EPERM
  bool is_kondctl = false;           // another kondctl, or its guard process
  bool is_zombie = false;
  bool ignores_interrupt = false;          // as the background jobs of a shell script do
  std::optional<ProcessPipes> pipes = {};  // absent if the descriptors were not read for this listing
};

/// Each parent comes before its children.
using WorkProcesses = std::vector<WorkProcess>;

template <class Predicate>
[[nodiscard]] WorkProcesses filter(const WorkProcesses& processes, Predicate is_wanted) {
  WorkProcesses wanted;
  std::ranges::copy_if(processes, std::back_inserter(wanted), is_wanted);
  return wanted;
}

/// Takes the name, the state and the ignored signals from the text of /proc/PID/status.
void parse_process_status(std::string_view status, WorkProcess& process);

/// The start time tells a process from a later one with the same pid.
struct ProcessOrigin {
  int pid = 0;
  int parent = 0;             // 0: it is outside of this PID namespace
  std::uint64_t started = 0;  // in clock ticks since the boot
  bool operator==(const ProcessOrigin&) const = default;
};
/// Takes the text of /proc/PID/stat. Returns nothing for a zombie, and for any other text.
[[nodiscard]] std::optional<ProcessOrigin> parse_process_origin(std::string_view stat);

/// Returns the processes to signal in order to reach all the work. A child in another process group is left out,
/// because its parent forwards signals, as `timeout` and kondctl do.
[[nodiscard]] WorkProcesses signal_recipients(std::span<const WorkProcess> processes);

/// Returns "process 12 (gzip)" or "processes 12 (gzip), 13 (tee)". A long list ends with "and 30 more".
[[nodiscard]] std::string describe(std::span<const WorkProcess> processes);

}  // namespace konductor::kondctl
