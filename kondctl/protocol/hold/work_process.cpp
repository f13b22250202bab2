#include "kondctl/protocol/hold/work_process.hpp"

#include <algorithm>
#include <charconv>
#include <csignal>
#include <fmt/format.h>
#include <iterator>
#include <map>
#include <sstream>

namespace konductor::kondctl {

void parse_process_stat(std::string_view stat, WorkProcess& process) {
  // The name may contain blanks and parentheses.
  const std::size_t open = stat.find('(');
  const std::size_t close = stat.rfind(')');
  if (close == std::string_view::npos || open > close) return;
  process.name = stat.substr(open + 1, close - open - 1);
  std::istringstream rest{std::string(stat.substr(close + 1))};
  const std::vector<std::string> fields{std::istream_iterator<std::string>(rest), {}};
  // Indexes in `fields`. proc_pid_stat(5) calls them state (3), num_threads (20) and sigignore (33).
  constexpr std::size_t state = 0;
  constexpr std::size_t threads = 17;
  constexpr std::size_t ignored = 30;
  if (fields.size() <= ignored) return;
  process.is_zombie = fields[state] == "Z" && fields[threads] == "1";  // other threads can outlive the first
  std::uint64_t mask = 0;
  std::from_chars(fields[ignored].data(), fields[ignored].data() + fields[ignored].size(), mask);
  process.ignores_interrupt = ((mask >> (SIGINT - 1)) & 1U) != 0;
}

WorkProcesses signal_recipients(std::span<const WorkProcess> processes) {
  WorkProcesses recipients;
  std::map<int, int> signalled_group;  // by pid: the group of the process's first ancestor that gets the signal
  for (const WorkProcess& process : processes) {
    const auto parent = signalled_group.find(process.parent);
    const int group = parent == signalled_group.end() ? process.group : parent->second;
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
  const std::size_t more = processes.size() - names.size();
  return fmt::format("{} {}{}", processes.size() == 1 ? "process" : "processes", fmt::join(names, ", "),
                     more == 0 ? "" : fmt::format(" and {} more", more));
}

}  // namespace konductor::kondctl
