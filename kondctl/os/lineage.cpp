#include "kondctl/os/lineage.hpp"

#include "kondctl/os/file.hpp"
#include "kondctl/os/process_tree.hpp"
#include "kondctl/protocol/hold/work_process.hpp"
#include "kube/os/environment.hpp"

#include <algorithm>
#include <charconv>
#include <fmt/format.h>
#include <optional>
#include <tuple>

namespace konductor::kondctl {
namespace {

constexpr const char* own_directory = "/proc/self";

std::string directory_of(int pid) {
  return fmt::format("/proc/{}", pid);
}

/// Returns nothing if the process has exited.
std::optional<ProcessOrigin> origin_in(const std::string& directory) {
  const auto text = kube::read_file(directory + "/stat");
  return text ? parse_process_origin(*text) : std::nullopt;
}

std::optional<ProcessOrigin> parent_of(const ProcessOrigin& process) {
  return origin_in(directory_of(process.parent));
}

std::string as_script(const ProcessOrigin& process) {
  return fmt::format("{}/{}", process.pid, process.started);
}

/// A wrapper, such as `timeout 60 kondctl …`, has our command line at the end of its own, and exits together with us.
bool is_wrapper(const ProcessOrigin& process) {
  const auto own = kube::read_file(fmt::format("{}/cmdline", own_directory));
  const auto other = kube::read_file(directory_of(process.pid) + "/cmdline");
  return own && other && other->ends_with(*own);
}

/// Each mount namespace has IDs of its own. Unlike the link ns/mnt, mountinfo is readable for processes of other users.
std::string first_mount_id(const std::string& directory) {
  const auto mounts = kube::read_file(directory + "/mountinfo");
  return mounts ? mounts->substr(0, mounts->find(' ')) : std::string{};
}

}  // namespace

std::string parent_as_script() {
  auto parent = origin_in(own_directory).and_then(parent_of);
  while (parent && is_wrapper(*parent)) parent = parent_of(*parent);
  return parent.transform(as_script).value_or("");
}

ScriptState state_of_script(const std::string& script) {
  int pid = 0;
  std::from_chars(script.data(), script.data() + script.size(), pid);
  if (origin_in(directory_of(pid)).transform(as_script) != script) return ScriptState::exited;
  for (auto process = origin_in(own_directory); process; process = parent_of(*process))
    if (process->pid == pid) return ScriptState::ancestor;
  return ScriptState::unrelated;
}

bool is_first_process_of_container() {
  if (is_init_process()) return true;
  // The Pod may share its process namespace among its containers, or with the node. Each container has its own mounts.
  const auto self = origin_in(own_directory);
  const std::string own_mounts = first_mount_id(own_directory);
  if (!self || own_mounts.empty() || first_mount_id(directory_of(self->parent)) == own_mounts) return false;
  return std::ranges::none_of(entries_of("/proc"), [&](const std::string& directory) {
    const auto other = origin_in(directory);
    const bool is_older = other && std::tie(other->started, other->pid) < std::tie(self->started, self->pid);
    return is_older && first_mount_id(directory) == own_mounts;
  });
}

}  // namespace konductor::kondctl
