#include "kube/os/process.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdint>
#include <cstdio>
#include <fcntl.h>
#include <filesystem>
#include <random>
#include <string_view>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <system_error>
#include <unistd.h>

namespace konductor::kube {
namespace {

void erase_variable(std::vector<std::string>& entries, std::string_view variable) {
  const auto name_in = [](std::string_view entry) { return entry.substr(0, entry.find('=')); };
  std::erase_if(entries, [&](const std::string& entry) { return name_in(entry) == name_in(variable); });
}

}  // namespace

std::string executable_path() {
  std::error_code error;
  const auto link = std::filesystem::read_symlink("/proc/self/exe", error);
  if (!error) return link.string();
  // NOLINTNEXTLINE(performance-no-int-to-ptr): getauxval() returns addresses as numbers
  const auto* executed = reinterpret_cast<const char*>(getauxval(AT_EXECFN));
  return std::filesystem::canonical(executed, error).string();
}

std::string unique_identity() {
  std::array<char, 256> host{};
  if (gethostname(host.data(), host.size() - 1) != 0) host[0] = '\0';
  std::random_device random;
  const auto number = (std::uint64_t{random()} << 32U) | random();
  std::array<char, 20> hex{};
  std::snprintf(hex.data(), hex.size(), "_%016llx", static_cast<unsigned long long>(number));
  return std::string(host.data()) + hex.data();
}

int parent_process() noexcept {
  return getppid();
}

void ensure_standard_files() {
  for (const int file : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    // open() returns the lowest free number, which is this one, because those below it are open by now.
    if (fcntl(file, F_GETFD) < 0 && open("/dev/null", O_RDWR) < 0) return;
  }
}

void end_interrupted() {
  // Also check /dev/tty, because stdin, stdout and stderr may all be redirected.
  const int terminal = open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NOCTTY);
  const auto has_us_in_foreground = [](int file) { return tcgetpgrp(file) == getpgrp(); };
  const bool is_foreground =
      std::ranges::any_of(std::array{terminal, STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}, has_us_in_foreground);
  if (terminal >= 0) close(terminal);
  if (!is_foreground) return;
  std::fflush(nullptr);
  std::signal(SIGINT, SIG_DFL);
  std::raise(SIGINT);  // process 1 of a container survives this
}

std::size_t raise_file_limit() {
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return 0;
  const auto before = limit.rlim_cur;
  limit.rlim_cur = limit.rlim_max;
  const bool raised = setrlimit(RLIMIT_NOFILE, &limit) == 0;
  return static_cast<std::size_t>(raised ? limit.rlim_cur : before);
}

std::vector<std::string> callers_environment(const std::vector<std::string>& variables) {
  const std::string added = "KONDCTL_ADDED_";
  const std::string hidden = "KONDCTL_HIDDEN_";
  std::vector<std::string> callers = variables;
  for (const auto& marker : variables) {
    if (!marker.starts_with(added)) continue;
    erase_variable(callers, marker);
    erase_variable(callers, marker.substr(added.size()));
  }
  for (auto& entry : callers)
    if (entry.starts_with(hidden)) entry.erase(0, hidden.size());
  return callers;
}

std::vector<std::string> merged_environment(const std::vector<std::string>& more) {
  std::vector<std::string> ours;
  for (char** entry = environ; *entry != nullptr; ++entry) ours.emplace_back(*entry);
  auto merged = callers_environment(ours);
  for (const auto& entry : more) erase_variable(merged, entry);
  merged.append_range(more);
  return merged;
}

std::vector<char*> pointers_to(std::vector<std::string>& arguments) {
  std::vector<char*> pointers;
  pointers.reserve(arguments.size() + 1);
  for (std::string& argument : arguments) pointers.push_back(argument.data());
  pointers.push_back(nullptr);
  return pointers;
}

}  // namespace konductor::kube
