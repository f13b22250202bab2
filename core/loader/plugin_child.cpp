#include "core/loader/plugin_child.hpp"

#include "core/loader/abi_adapter.hpp"
#include "core/loader/memory_watch.hpp"
#include "kube/values/text.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <fmt/format.h>
#include <functional>
#include <poll.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>
#include <utility>

// The parent sends one request at a time over a socket pair, and waits for the response. Three limits protect it:
// - Time: the parent polls in *slices* of 100 ms. After each slice without progress, a ChildTimeout judges from /proc
//   whether the child hangs, has died, or cannot run.
// - Memory: a MemoryBudget has two limits. A child that exceeds the higher limit during a call exits with the code
//   child_out_of_memory. If a child exceeds the lower limit after a call, end_if_grown() kills it.
// - Output: a response may have at most max_response_bytes.
namespace konductor::core {
namespace {

constexpr MessageSize max_response_bytes = MessageSize{64} * mebibyte;

Error cannot_start(const std::string& why) {
  return Error{Errc::unavailable, "its process cannot be started: " + why};
}

std::string errno_text(int number) {
  return std::generic_category().message(number);
}

/// Moves a descriptor above child_socket and child_library, so that no dup2() in the child overwrites it.
int move_above_child_fds(int descriptor) {
  if (descriptor < 0 || descriptor > child_library) return descriptor;
  const int moved = ::fcntl(descriptor, F_DUPFD_CLOEXEC, child_library + 1);
  ::close(descriptor);
  return moved;
}

std::size_t digest_of(int file) {
  std::array<char, 16384> block{};
  std::size_t digest = 0;
  for (off_t at = 0;;) {
    const auto got = ::pread(file, block.data(), block.size(), at);
    if (got <= 0) return digest;
    digest = digest * 31 + std::hash<std::string_view>{}({block.data(), static_cast<std::size_t>(got)});
    at += got;
  }
}

std::string proc_text(pid_t process, std::string_view name) {
  const int file = ::open(fmt::format("/proc/{}/{}", process, name).c_str(), O_RDONLY | O_CLOEXEC);
  if (file < 0) return {};
  std::array<char, 1024> text{};
  const auto got = ::read(file, text.data(), text.size());
  ::close(file);
  return {text.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0))};
}

/// Returns the state and the CPU time of a process. The process counts as sleeping (S) only if none of its threads is
/// runnable (R) or waits for a disk (D), because the main thread may wait for a runtime's thread that gets no CPU time.
ProcessSample sample_of(pid_t process) {
  const auto parse = [process](const std::string& name) {
    return parse_process_stat(proc_text(process, name), ::sysconf(_SC_CLK_TCK));
  };
  ProcessSample sample = parse("stat");
  std::error_code failed;
  for (std::filesystem::directory_iterator thread(fmt::format("/proc/{}/task", process), failed), end;
       sample.state == 'S' && !failed && thread != end; thread.increment(failed)) {
    const char state = parse("task/" + thread->path().filename().string() + "/stat").state;
    if (state == 'R' || state == 'D') sample.state = state;
  }
  return sample;
}

std::string ending_text(int status, const std::optional<MemoryBudget>& memory) {
  if (WIFEXITED(status) && WEXITSTATUS(status) == child_out_of_memory) {
    if (!memory) return "ran out of memory";
    return fmt::format("ran out of memory (its limit is {} MiB)", memory->limit() / mebibyte);
  }
  if (WIFEXITED(status)) return fmt::format("ended its process with exit code {}", WEXITSTATUS(status));
  // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc has a buffer for each thread
  return fmt::format("crashed ({})", ::strsignal(WTERMSIG(status)));
}

void close_from(posix_spawn_file_actions_t& files, int first) {
#if __GLIBC_PREREQ(2, 34)
  ::posix_spawn_file_actions_addclosefrom_np(&files, first);
#else
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", ignored)) {
    const int file = std::stoi(entry.path().filename());
    if (file >= first) ::posix_spawn_file_actions_addclose(&files, file);
  }
#endif
}

/// Returns 0 or an errno. Uses posix_spawn(), not fork(), because the host has threads and may have much memory.
int spawn_self(pid_t& child, std::string file, int socket, int library, std::optional<int> output) {
  posix_spawn_file_actions_t files;
  ::posix_spawn_file_actions_init(&files);
  // This comes first, because `output` may have the number that the child's socket or library gets.
  if (output) {
    ::posix_spawn_file_actions_adddup2(&files, *output, STDERR_FILENO);
  } else {
    ::posix_spawn_file_actions_addopen(&files, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
  }
  ::posix_spawn_file_actions_adddup2(&files, socket, child_socket);
  ::posix_spawn_file_actions_adddup2(&files, library, child_library);
  ::posix_spawn_file_actions_adddup2(&files, STDERR_FILENO, STDOUT_FILENO);
  ::posix_spawn_file_actions_addclose(&files, STDIN_FILENO);
  close_from(files, child_library + 1);
  // A terminal and systemd send these signals to the child too. The parent still needs it while it shuts down.
  sigset_t blocked;
  ::sigemptyset(&blocked);
  ::sigaddset(&blocked, SIGINT);
  ::sigaddset(&blocked, SIGTERM);
  posix_spawnattr_t attributes;
  ::posix_spawnattr_init(&attributes);
  ::posix_spawnattr_setsigmask(&attributes, &blocked);
  ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  std::string argument = child_argument;
  const std::array<char*, 4> arguments{program_invocation_name, argument.data(), file.data(), nullptr};
  const int failure = ::posix_spawn(&child, "/proc/self/exe", &files, &attributes, arguments.data(), ::environ);
  ::posix_spawnattr_destroy(&attributes);
  ::posix_spawn_file_actions_destroy(&files);
  return failure;
}

}  // namespace

PluginChild::PluginChild(std::string file, Compare compare)
    : file_(std::move(file)),
      library_(move_above_child_fds(::open(file_.c_str(), O_RDONLY | O_CLOEXEC))),
      compare_(compare),
      fingerprint_(fingerprint()) {}

PluginChild::~PluginChild() {
  // Kill the child only if it is alive. `kondctl run` reaps all children, so another process may have this PID by now.
  if (check_alive()) end();
  if (library_ >= 0) ::close(library_);
}

/// Returns a number that changes when the open file is overwritten: a hash of its content, or its modification time.
std::size_t PluginChild::fingerprint() const {
  if (compare_ == Compare::content) return digest_of(library_);
  struct stat found{};
  if (library_ < 0 || ::fstat(library_, &found) != 0) return 0;
  return static_cast<std::size_t>(found.st_mtim.tv_sec) * 1'000'000'000 +
         static_cast<std::size_t>(found.st_mtim.tv_nsec);
}

/// Closes the socket and forgets the PID, so the child counts as gone. The caller kills and reaps the child.
void PluginChild::close_socket() {
  ::close(std::exchange(socket_, -1));
  pid_ = -1;
}

/// Also reaps a child that has exited, and closes its socket.
bool PluginChild::check_alive() {
  if (pid_ > 0 && ::waitpid(pid_, nullptr, WNOHANG) != 0) close_socket();
  return pid_ > 0;
}

std::string PluginChild::end() {
  int status = 0;
  pid_t ended = -1;
  if (pid_ > 0) {
    // If the child has already died, the signal has no effect, and `status` shows the original cause.
    ::kill(pid_, SIGKILL);
    while ((ended = ::waitpid(pid_, &status, 0)) < 0 && errno == EINTR) {
    }
    close_socket();
  }
  return ended > 0 ? ending_text(status, memory_) : "ended its process";
}

std::optional<std::size_t> PluginChild::end_if_grown() {
  const std::size_t size = used_memory(pid_);
  if (!memory_ || !memory_->is_outgrown_by(size)) return std::nullopt;
  end();
  return size;
}

Result<void> PluginChild::spawn(std::optional<int> output) {
  if (library_ < 0) return std::unexpected(cannot_start(file_ + " could not be opened"));
  if (fingerprint() != fingerprint_)
    return std::unexpected(
        cannot_start(file_ + " was overwritten after it was loaded, so this program must be restarted"));
  // With an inherited SIG_IGN for SIGCHLD, waitpid() would not report how a child has ended.
  struct sigaction on_child{};
  if (::sigaction(SIGCHLD, nullptr, &on_child) == 0 && on_child.sa_handler == SIG_IGN) std::signal(SIGCHLD, SIG_DFL);
  std::array<int, 2> ends{};
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return std::unexpected(cannot_start(errno_text(errno)));
  socket_ = ends[0];
  const int child_end = move_above_child_fds(ends[1]);
  const int failure = child_end < 0 ? EMFILE : spawn_self(pid_, file_, child_end, library_, output);
  if (child_end >= 0) ::close(child_end);
  if (failure == 0) return {};
  close_socket();
  return std::unexpected(cannot_start(errno_text(failure)));
}

Result<void> PluginChild::start(std::optional<int> output) {
  // Reap the children that wait_for() has killed earlier without waiting for them.
  std::erase_if(unreaped_, [](pid_t child) { return ::waitpid(child, nullptr, WNOHANG) != 0; });
  if (auto spawned = spawn(output); !spawned) return spawned;
  ChildTimeout timeout;
  const auto greeting = receive(timeout);
  if (!greeting) return std::unexpected(cannot_start("the start " + greeting.error().detail));
  memory_ = MemoryBudget::for_child(used_memory(pid_));
  if (greeting->empty()) return {};
  end();
  return std::unexpected(cannot_start(kube::one_line(*greeting, /*limit=*/500)));
}

Result<std::string_view> PluginChild::call(std::string_view request) {
  if (memory_) memory_->note_input(request.size());  // as the child does in its own MemoryBudget
  ChildTimeout timeout;
  if (const auto sent = send(request, timeout); !sent) return std::unexpected(sent.error());
  return receive(timeout);
}

Result<void> PluginChild::send(std::string_view message, ChildTimeout& timeout) {
  const MessageSize size = message.size();
  std::array<char, sizeof(size)> head{};
  std::memcpy(head.data(), &size, sizeof(size));
  std::string_view rest_of_head(head.data(), head.size());
  while (!rest_of_head.empty() || !message.empty()) {
    // Send the size and the message in one call, so that the child wakes only once.
    std::array<iovec, 2> parts{{{const_cast<char*>(rest_of_head.data()), rest_of_head.size()},
                                {const_cast<char*>(message.data()), message.size()}}};
    msghdr both{};
    both.msg_iov = parts.data();
    both.msg_iovlen = parts.size();
    const auto sent = ::sendmsg(socket_, &both, MSG_DONTWAIT | MSG_NOSIGNAL);
    if (sent >= 0) {
      const auto sent_of_head = std::min(static_cast<std::size_t>(sent), rest_of_head.size());
      rest_of_head.remove_prefix(sent_of_head);
      message.remove_prefix(static_cast<std::size_t>(sent) - sent_of_head);
    } else if (errno == EPIPE || errno == ECONNRESET) {
      return std::unexpected(Error{Errc::plugin_incompatible, end()});
    } else if (errno != EAGAIN && errno != EINTR) {
      Error failure{Errc::unavailable, "could not be asked for: " + errno_text(errno)};
      end();
      return std::unexpected(std::move(failure));
    } else if (auto waited = wait_for(POLLOUT, timeout); !waited) {
      return waited;
    }
  }
  return {};
}

Result<std::string_view> PluginChild::receive(ChildTimeout& timeout) {
  MessageSize size = 0;
  std::array<char, sizeof(size)> head{};
  if (const auto got = receive_bytes(head.data(), head.size(), timeout); !got) return std::unexpected(got.error());
  std::memcpy(&size, head.data(), sizeof(size));
  if (size > max_response_bytes) {
    end();
    return std::unexpected(Error{Errc::plugin_incompatible,
                                 fmt::format("gave more than {} MiB of output", max_response_bytes / mebibyte)});
  }
  if (response_.size() < size) response_.resize(size);
  if (const auto got = receive_bytes(response_.data(), size, timeout); !got) return std::unexpected(got.error());
  return std::string_view(response_.data(), size);
}

Result<void> PluginChild::receive_bytes(char* to, std::size_t count, ChildTimeout& timeout) {
  while (count > 0) {
    const auto got = ::recv(socket_, to, count, MSG_DONTWAIT);
    if (got > 0) {
      to += got;
      count -= static_cast<std::size_t>(got);
    } else if (got == 0 || (errno != EAGAIN && errno != EINTR)) {
      return std::unexpected(Error{Errc::plugin_incompatible, end()});
    } else if (auto waited = wait_for(POLLIN, timeout); !waited) {
      return waited;
    }
  }
  return {};
}

/// Waits for the socket for at most one slice. Kills the child and returns an Error if the timeout is over.
Result<void> PluginChild::wait_for(short event, ChildTimeout& timeout) {
  pollfd ready{socket_, event, 0};
  if (::poll(&ready, 1, static_cast<int>(ChildTimeout::slice.count())) != 0) return {};
  const auto finding = timeout.after_slice(sample_of(pid_));
  // This process may have been suspended since the poll, and the child may have answered meanwhile.
  if (finding == ChildTimeout::Finding::none || ::poll(&ready, 1, /*timeout=*/0) > 0) return {};
  if (finding == ChildTimeout::Finding::stalled) {
    ::kill(pid_, SIGKILL);
    unreaped_.push_back(pid_);  // do not wait: a process that is blocked on a disk cannot even die
    close_socket();
    return std::unexpected(
        Error{Errc::unavailable, "was given up, because its process was suspended or got no processor time"});
  }
  auto ending = end();
  if (finding == ChildTimeout::Finding::ended)
    return std::unexpected(Error{Errc::plugin_incompatible, std::move(ending)});
  if (finding == ChildTimeout::Finding::sleeps)
    return std::unexpected(
        Error{Errc::timeout, fmt::format("hangs: it slept for {} s", ChildTimeout::sleep_limit.count())});
  // The only other finding is `computes`.
  return std::unexpected(Error{Errc::timeout, fmt::format("hangs: it used more than {} s of processor time",
                                                          decide_limit / std::chrono::seconds{1})});
}

}  // namespace konductor::core
