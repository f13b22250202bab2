#include "kondctl/os/group_guard.hpp"

#include "kondctl/os/inherited_state.hpp"
#include "kondctl/os/process_access.hpp"
#include "kube/os/clock.hpp"
#include "kube/os/system_calls.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <ctime>
#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <string>
#include <string_view>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <system_error>
#include <unistd.h>

// This file has both sides. The functions up to run_guard() run in the guard process, and the members of GroupGuard run
// in kondctl. kondctl keeps the target, the signal and the deadline, and sends all three as Orders after each change.
// So a guard that is started again needs only one message.
//
// The target is either the process group of the command of `run`, or one process: the parent of kondctl, which gets the
// signal of --signal-parent.

namespace konductor::kondctl {
namespace {

// The values of Orders::target. As for kill(2), above 0 is one process, and below -1 is a negated process group.
// If the target is a group, the guard also kills the command's processes in other groups: see Descendants.
constexpr pid_t no_target = 0;
constexpr pid_t only_descendants = -1;  // the group itself is empty by now

/// The message from kondctl to the guard process, over a socket. Each message replaces the previous one.
struct Orders {
  std::int64_t kill_at_ns = 0;  // by CLOCK_BOOTTIME; 0: never
  std::int32_t target = no_target;
  std::int32_t signal = 0;  // 0: the guard is not needed any more
};

/// How the guard recognizes the processes of the command outside of the watched group.
struct Descendants {
  std::string_view variable;
  pid_t session = 0;       // a daemon has left this session, and is not killed
  pid_t spared_group = 0;  // the group of kondctl itself
};

constexpr int inbox = 3;  // the guard's descriptor for the socket to kondctl
constexpr std::int64_t ns_per_second = 1'000'000'000;

std::int64_t ns_since_boot() {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return now.tv_sec * ns_per_second + now.tv_nsec;
}

// The guard may be forked while this process has other threads. So the functions from here to run_guard() allocate
// nothing, and call only async-signal-safe functions.

void detach(int socket) {
  setsid();
  // The guard must survive if somebody kills the program by its name.
  prctl(PR_SET_NAME, guard_name);
  sigset_t all;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, nullptr);
  if (chdir("/") != 0) _exit(1);
  const int null_device = open("/dev/null", O_RDWR);
  for (const int file : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (null_device < 0) {
      close(file);
    } else if (null_device != file) {
      dup2(null_device, file);
    }
  }
  if (socket != inbox) dup2(socket, inbox);
  kube::close_files(kube::Close::now, inbox + 1);
}

/// Returns whether the environment of a process has the entry `variable`. `proc` is /proc, opened; `process` is a pid.
bool has_variable(int proc, const char* process, std::string_view variable) {
  const int directory = openat(proc, process, O_RDONLY | O_DIRECTORY);
  if (directory < 0) return false;
  const ProcessAccess access(directory);
  const int file = openat(directory, "environ", O_RDONLY);
  close(directory);
  if (file < 0) return false;
  std::array<char, 4096> bytes{};
  // The file has entries NAME=VALUE, and a zero byte after each. An entry can span two reads, so compare byte by byte.
  std::size_t matched = 0;  // how many bytes of the current entry equal `variable`; npos if the entry differs
  bool is_found = false;
  for (ssize_t size = 0; (size = read(file, bytes.data(), bytes.size())) > 0;) {
    for (const char byte : std::string_view(bytes.data(), static_cast<std::size_t>(size))) {
      if (byte == '\0') {
        is_found = is_found || matched == variable.size();
        matched = 0;
      } else {
        const bool still_matches = matched < variable.size() && variable[matched] == byte;
        matched = still_matches ? matched + 1 : std::string_view::npos;
      }
    }
  }
  close(file);
  return is_found;
}

// Kills each group in which a process has the variable, and returns whether there was any. The parents of these
// processes may be dead, so only a scan of /proc finds them.
bool kill_groups_of(const Descendants& descendants) {
  const int proc = open("/proc", O_RDONLY | O_DIRECTORY);
  if (proc < 0) return false;
  // This function calls getdents64 directly, because opendir() allocates memory.
  constexpr std::size_t batch = 8192;
  alignas(dirent64) std::array<char, batch + sizeof(dirent64)> entries{};
  bool is_found = false;
  for (long size = 0; (size = syscall(SYS_getdents64, proc, entries.data(), batch)) > 0;) {
    for (long offset = 0; offset < size;) {
      const void* const address = entries.data() + offset;
      const auto* entry = static_cast<const dirent64*>(address);
      offset += entry->d_reclen;
      const std::string_view name = entry->d_name;
      pid_t process = 0;
      if (std::from_chars(name.data(), name.data() + name.size(), process).ec != std::errc{}) continue;
      if (getsid(process) != descendants.session || !has_variable(proc, entry->d_name, descendants.variable)) continue;
      const pid_t group = getpgid(process);
      if (group > 1 && group != descendants.spared_group && kill(-group, SIGKILL) == 0) is_found = true;
    }
  }
  close(proc);
  return is_found;
}

// If the target is one process, `pidfd` refers to that process, and keeps the signal from hitting a reused pid.
// `pidfd` is negative if the guard has no such descriptor.
[[noreturn]] void kill_and_end(const Orders& orders, int pidfd, const Descendants& descendants) {
  const bool is_sent =
      pidfd >= 0 && (syscall(SYS_pidfd_send_signal, pidfd, orders.signal, nullptr, 0) == 0 || errno == ESRCH);
  if (!is_sent && orders.target != no_target && orders.target != only_descendants) kill(orders.target, orders.signal);
  if (orders.target >= 0) _exit(0);
  // One scan can miss a group that is made meanwhile, and a process in exec() shows no environment.
  constexpr int max_scans = 100;
  constexpr int pause_ms = 10;
  for (int scan = 0; scan < max_scans; ++scan) {
    const bool has_killed = kill_groups_of(descendants);
    if (!has_killed && scan > 0) break;
    poll(nullptr, 0, pause_ms);
  }
  _exit(0);
}

// Returns the timeout of poll() for a guard without a timerfd. It is at most 100 ms, because poll() does not count the
// time during which the machine is suspended.
int poll_timeout_ms(const Orders& orders) {
  if (orders.kill_at_ns == 0) return -1;
  constexpr std::int64_t ns_per_ms = 1'000'000;
  constexpr std::int64_t max_timeout_ms = 100;
  const std::int64_t ms_left = (orders.kill_at_ns - ns_since_boot()) / ns_per_ms + 1;
  return static_cast<int>(std::clamp<std::int64_t>(ms_left, 0, max_timeout_ms));
}

bool has_deadline_passed(const pollfd& timer, const Orders& orders) {
  if (timer.fd < 0) return poll_timeout_ms(orders) == 0;
  std::uint64_t expirations = 0;
  return (timer.revents & POLLIN) != 0 && read(timer.fd, &expirations, sizeof expirations) > 0;
}

[[noreturn]] void run_guard(int socket, std::string_view variable) {
  // Read the session and the group before detach() changes them, while they are still those of kondctl.
  const Descendants descendants{variable, getsid(0), getpgrp()};
  detach(socket);
  const int timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
  Orders orders;
  int pidfd = -1;
  std::array<pollfd, 2> files{{{inbox, POLLIN, 0}, {timer, POLLIN, 0}}};
  while (true) {
    const int timeout_ms = timer < 0 ? poll_timeout_ms(orders) : -1;
    if (poll(files.data(), files.size(), timeout_ms) < 0 && errno != EINTR) break;
    if ((files[0].revents & (POLLIN | POLLHUP | POLLERR)) != 0) {
      const ssize_t received = recv(inbox, &orders, sizeof orders, 0);
      if (received != static_cast<ssize_t>(sizeof orders)) {
        if (received < 0 && errno == EINTR) continue;
        break;  // kondctl has ended
      }
      if (orders.signal == 0) _exit(0);
      if (orders.target > 0 && pidfd < 0) pidfd = static_cast<int>(syscall(SYS_pidfd_open, orders.target, 0));
      const itimerspec at{{0, 0}, {orders.kill_at_ns / ns_per_second, orders.kill_at_ns % ns_per_second}};
      timerfd_settime(timer, TFD_TIMER_ABSTIME, &at, nullptr);
      continue;  // read all newer orders first, because they may extend a deadline that has passed
    }
    if (has_deadline_passed(files[1], orders)) break;
  }
  kill_and_end(orders, pidfd, descendants);
}

}  // namespace

Result<std::unique_ptr<GroupGuard>> GroupGuard::start() {
  std::unique_ptr<GroupGuard> guard(new GroupGuard);
  guard->variable_ = "KONDUCTOR_GUARD=" + std::to_string(getpid()) + "-" + std::to_string(ns_since_boot());
  if (const auto spawned = guard->spawn(); !spawned) return std::unexpected(spawned.error());
  return guard;
}

GroupGuard::~GroupGuard() {
  if (socket_ >= 0) close(socket_);
  // An idle guard would stay a zombie if process 1 does not reap orphans.
  const bool is_idle = target_ == no_target && pid_ > 0;
  if (is_idle) kill(pid_, SIGKILL);
  reap(is_idle ? 0 : WNOHANG);
}

Result<void> GroupGuard::spawn() {
  const auto failed = [](const char* what) {
    return Error{Errc::unavailable, fmt::format("the guard of the command could not be started ({}): {}", what,
                                                std::generic_category().message(errno))};
  };
  std::array<int, 2> ends{-1, -1};
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return std::unexpected(failed("socketpair"));
  const pid_t child = fork_with_signals_blocked();
  if (child == 0) run_guard(ends[1], variable_);
  const int fork_errno = errno;
  close(ends[1]);
  if (child < 0) {
    close(ends[0]);
    errno = fork_errno;
    return std::unexpected(failed("fork"));
  }
  if (socket_ >= 0) close(socket_);
  socket_ = ends[0];
  pid_ = child;
  return {};
}

void GroupGuard::watch(pid_t group) {
  watch_process(-group, SIGKILL);
}

void GroupGuard::forget_group() {
  const bool watches_group = target_ < only_descendants;
  if (watches_group) watch_process(only_descendants, SIGKILL);
}

void GroupGuard::watch_process(pid_t process, int signal) {
  target_ = process;
  signal_ = signal;
  send_orders();
}

void GroupGuard::kill_at(kube::MonoTime time) {
  kill_at_ = time;
  if (pid_ < 0 && target_ < 0) ensure_running();
  send_orders();
}

void GroupGuard::done() {
  target_ = no_target;
  done_ = true;
  const Orders dismissal;
  send(socket_, &dismissal, sizeof dismissal, MSG_NOSIGNAL | MSG_DONTWAIT);
}

void GroupGuard::send_orders() const {
  if (target_ == no_target) return;
  std::int64_t at = 0;
  if (kill_at_) {
    const auto since_boot = std::chrono::duration_cast<std::chrono::nanoseconds>(kill_at_->time_since_epoch());
    at = std::max<std::int64_t>(1, since_boot.count());  // at least 1, because 0 means never
  }
  const Orders orders{.kill_at_ns = at, .target = target_, .signal = signal_};
  // A suspended guard's full socket must not block us. Kill that guard, and on_sigchld() starts another.
  if (send(socket_, &orders, sizeof orders, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 && pid_ > 0) kill(pid_, SIGKILL);
}

bool GroupGuard::ensure_running() {
  reap(WNOHANG);
  // Past the deadline a new guard would end at once, again and again. kondctl then kills the group itself.
  const bool is_past_deadline = target_ < 0 && kill_at_ && *kill_at_ <= kube::mono_now();
  if (pid_ > 0 || done_ || is_past_deadline) return true;
  if (!spawn()) return false;
  send_orders();
  return true;
}

void GroupGuard::reap(int flags) {
  int status = 0;
  if (pid_ <= 0 || waitpid(pid_, &status, flags | WUNTRACED) == 0) return;
  if (WIFSTOPPED(status)) {
    kill(pid_, SIGKILL);  // a suspended guard is useless; the next SIGCHLD replaces it
  } else {
    pid_ = -1;
  }
}

}  // namespace konductor::kondctl
