#include "kondctl/protocol/hold/work_process.hpp"

#include <algorithm>
#include <charconv>
#include <csignal>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <sstream>

namespace konductor::kondctl {
namespace {

/// Returns what follows `label` up to the end of its line, or an empty string.
std::string_view rest_of_line(std::string_view text, std::string_view label) {
  const std::size_t start = text.find(label);
  if (start == std::string_view::npos) return {};
  text.remove_prefix(start + label.size());
  return text.substr(0, text.find('\n'));
}

}  // namespace

// A process chooses its own name, but Linux escapes a line break in it. So a label at the start of a line is genuine.
void parse_process_status(std::string_view status, WorkProcess& process) {
  process.name = rest_of_line(status, "Name:\t");
  const bool is_only_thread = rest_of_line(status, "\nThreads:\t") == "1";  // other threads can outlive the first
  process.is_zombie = rest_of_line(status, "\nState:\t").starts_with('Z') && is_only_thread;

  const std::string_view ignored = rest_of_line(status, "\nSigIgn:\t");
  std::uint64_t mask = 0;
  std::from_chars(ignored.data(), ignored.data() + ignored.size(), mask, /*base=*/16);
  // SigIgn is a mask in which bit N-1 stands for signal N.
  process.ignores_interrupt = ((mask >> (SIGINT - 1)) & 1U) != 0;
}

// The fields are "PID (NAME) STATE PARENT", and the start time is the 22nd. The name can contain any character.
std::optional<ProcessOrigin> parse_process_origin(std::string_view stat) {
  const std::size_t name_end = stat.rfind(')');
  if (name_end == std::string_view::npos) return std::nullopt;
  ProcessOrigin origin;
  std::from_chars(stat.data(), stat.data() + stat.size(), origin.pid);
  std::istringstream fields{std::string(stat.substr(name_end + 1))};
  std::string state;
  fields >> state >> origin.parent;
  std::string skipped;
  for (int field = 5; field < 22; ++field) fields >> skipped;
  if (!(fields >> origin.started) || origin.pid <= 0 || state == "Z") return std::nullopt;
  return origin;
}

WorkProcesses signal_recipients(std::span<const WorkProcess> processes) {
  WorkProcesses recipients;
  std::map<int, int> signalled_group;  // by pid: the group of the process's first ancestor that gets the signal
  for (const WorkProcess& process : processes) {
    const auto parent = signalled_group.find(process.parent);
    const int group = parent == signalled_group.end() ? process.group : parent->second;
    // A process that kondctl may not signal forwards nothing, so its children are judged without it. It is still
    // returned, so that the caller can report it.
    if (process.may_signal) signalled_group[process.pid] = group;
    if (process.group == group) recipients.push_back(process);
  }
  return recipients;
}

std::string describe(std::span<const WorkProcess> processes) {
  constexpr std::size_t max_names = 20;
  std::vector<std::string> names;
  for (const WorkProcess& process : processes.first(std::min(processes.size(), max_names))) {
    const std::string number = process.pid < 0 ? fmt::format("group {}", -process.pid) : std::to_string(process.pid);
    names.push_back(process.name.empty() ? number : fmt::format("{} ({})", number, process.name));
  }
  if (processes.size() == 1) return "process " + names.front();
  const std::size_t more = processes.size() - names.size();
  if (more == 0) return fmt::format("processes {}", fmt::join(names, ", "));
  return fmt::format("processes {} and {} more", fmt::join(names, ", "), more);
}

}  // namespace konductor::kondctl
