#include "kondctl/os/process_pipes.hpp"

#include "kondctl/os/file.hpp"
#include "kondctl/os/process_access.hpp"

#include <array>
#include <cerrno>
#include <fcntl.h>
#include <fmt/format.h>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

// When the command of `kondctl run` has exited, kondctl waits for the processes that still read its output, such as
// gzip in `dump > >(gzip)`. To find them, it matches the input pipe of each process with the pipes that other processes
// write. This file collects these pipes.

namespace konductor::kondctl {
namespace {

struct PipeEnd {
  PipeId pipe = 0;
  bool is_named = false;
  bool is_writable = false;
};

/// The pipes that kondctl has open itself. Most of them come from its caller.
struct OwnPipes {
  std::set<PipeId> read;
  std::set<PipeId> written;
};

/// `link` is an entry of /proc/PID/fd. Returns nothing if its file is no pipe.
std::optional<PipeEnd> pipe_behind(const std::string& link) {
  std::array<char, 5> start{};  // of a path, or of a word such as "pipe:[12]" or "socket:[13]"
  if (readlink(link.c_str(), start.data(), start.size()) <= 0) return std::nullopt;
  const bool is_named = start[0] == '/';
  if (!is_named && std::string_view(start.data(), start.size()) != "pipe:") return std::nullopt;
  // With AT_STATX_DONT_SYNC, NFS and FUSE answer from their caches, and do not ask a server that may hang.
  struct statx file{};
  if (statx(AT_FDCWD, link.c_str(), AT_STATX_DONT_SYNC, STATX_TYPE | STATX_INO, &file) != 0 || !S_ISFIFO(file.stx_mode))
    return std::nullopt;
  struct stat opened{};  // the mode of the link says how the pipe was opened
  if (lstat(link.c_str(), &opened) != 0) return std::nullopt;
  // The id combines the device and the inode, so it is the same for both ends of a pipe, and in all processes.
  const PipeId device = makedev(file.stx_dev_major, file.stx_dev_minor);
  return PipeEnd{file.stx_ino ^ (device << 32U), is_named, (opened.st_mode & S_IWUSR) != 0};
}

OwnPipes own_pipes() {
  OwnPipes own;
  for (const std::string& link : entries_of("/proc/self/fd")) {
    const auto end = pipe_behind(link);
    if (!end) continue;
    std::set<PipeId>& pipes = end->is_writable ? own.written : own.read;
    pipes.insert(end->pipe);
  }
  return own;
}

ProcessPipes pipes_of(int pid, const OwnPipes& own) {
  const std::string directory = fmt::format("/proc/{}", pid);
  const int opened = open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (opened < 0) return {.are_hidden = true};  // /proc is mounted with hidepid, or the process has just exited
  const ProcessAccess access(opened);
  close(opened);
  // The link `exe` needs the same permission as the descriptors, and exists whichever descriptors are closed.
  std::array<char, 1> probe{};
  if (readlink((directory + "/exe").c_str(), probe.data(), probe.size()) < 0 && errno == EACCES)
    return {.are_hidden = true};

  ProcessPipes pipes;
  for (const std::string& link : entries_of(directory + "/fd")) {
    const auto end = pipe_behind(link);
    if (!end) continue;
    // A pipe that kondctl has open in the same direction leads outside the work.
    const std::set<PipeId>& of_kondctl = end->is_writable ? own.written : own.read;
    if (of_kondctl.contains(end->pipe)) continue;
    if (end->is_writable) {
      pipes.written.push_back(end->pipe);
      if (link.ends_with("/1")) pipes.output = end->pipe;
      if (link.ends_with("/2")) pipes.errors = end->pipe;
    } else if (pipes.input == 0 && (link.ends_with("/0") || end->is_named)) {
      // Other unnamed pipes are no input, because servers use such pipes internally.
      pipes.input = end->pipe;
      pipes.is_input_named = end->is_named;
    }
  }
  return pipes;
}

}  // namespace

PipesByPid read_pipes(const std::vector<int>& pids) {
  const OwnPipes own = own_pipes();
  PipesByPid pipes;
  // A negative pid stands for a whole process group. A listing has such an entry only if /proc is not available.
  for (const int pid : pids) pipes[pid] = pid > 0 ? pipes_of(pid, own) : ProcessPipes{};
  return pipes;
}

}  // namespace konductor::kondctl
