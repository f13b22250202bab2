#include "kondctl/os/command_group.hpp"

#include "kondctl/os/program.hpp"
#include "kube/os/child_process.hpp"
#include "kube/os/pipe.hpp"
#include "kube/os/process.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {

namespace {

constexpr int signal_base = 128;

struct ToRun {
  char** words;
  char** environment;
  const Inheritance* inheritance;
  pid_t parent;
  int terminal;  // -1: the command does not take the terminal
  int go;        // the command may run after one byte; at the end of the file it exits
  int failure;   // gets errno if exec() fails
};

// Runs in the child, while the parent may have other threads. So it only calls what is safe in a signal handler. Never
// returns.
[[noreturn]] void become(const ToRun& what) {
  setpgid(0, 0);
  // The guard kills the group too. This helps if somebody kills guard and parent at once.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != what.parent) _exit(signal_base - 1);
  if (what.terminal >= 0) tcsetpgrp(what.terminal, getpid());  // all signals are blocked, so SIGTTOU does not stop us
  char go = 0;
  ssize_t told = 0;
  do {
    told = read(what.go, &go, 1);
  } while (told < 0 && errno == EINTR);
  if (told != 1) _exit(signal_base - 1);
  const int code = what.inheritance->exec(what.words, what.environment);
  [[maybe_unused]] const auto written = write(what.failure, &code, sizeof code);
  _exit(signal_base - 1);
}

// From now on our own group is in the background. Without this, writing to the terminal would stop us, and reading from
// it would stop a credential plugin.
void stay_in_background() {
  std::signal(SIGTTOU, SIG_IGN);
  std::signal(SIGTTIN, SIG_IGN);
}

// Returns whether somebody can continue our process group after it was suspended. Nobody can if it contains the
// session's first process, as in a container, or if the shell that started it is gone. The kernel does not suspend such
// groups either.
bool has_job_control() {
  return getpgrp() != getsid(0) && getsid(getppid()) == getsid(0);
}

}  // namespace

CommandGroup::CommandGroup() : terminal_(open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)) {}

CommandGroup::~CommandGroup() {
  if (pid_ > 0) signal(SIGKILL);
  if (terminal_ >= 0) close(terminal_);
}

Result<void> CommandGroup::start(std::vector<std::string> words, const std::vector<std::string>& environment,
                                 const std::function<void(pid_t)>& before) {
  kube::Pipe go;
  kube::Pipe failure;
  if (!go.good() || !failure.good()) return why_not_run(words[0], errno);
  std::vector<std::string> variables = kube::merged_environment(environment);
  std::vector<char*> word_list = kube::pointers_to(words);
  std::vector<char*> variable_list = kube::pointers_to(variables);
  gave_ = may_take_terminal();
  if (gave_) stay_in_background();
  sigset_t all;
  sigset_t mask;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &mask);
  const ToRun what{word_list.data(),       variable_list.data(), &inheritance_,      getpid(),
                   gave_ ? terminal_ : -1, go.read_end(),        failure.write_end()};
  const pid_t child = fork();
  if (child == 0) {
    close(go.write_end());
    become(what);
  }
  const int fork_failed = errno;
  pthread_sigmask(SIG_SETMASK, &mask, nullptr);
  if (child < 0) return why_not_run(words[0], fork_failed);
  pid_ = group_ = child;
  setpgid(child, child);  // parent and child both do this, so that the group exists before it can be killed
  before(group_);
  [[maybe_unused]] const auto written = write(go.write_end(), "g", 1);
  failure.close_write_end();
  const int code = failure.read_failure();
  if (code == 0) return {};
  waitpid(std::exchange(pid_, -1), nullptr, 0);
  if (std::exchange(gave_, false)) give_terminal(getpgrp());
  return why_not_run(words[0], code);
}

void CommandGroup::signal(int number) const {
  if (pid_ > 0) kill(-group_, number);
}

std::optional<CommandEnd> CommandGroup::look(const std::function<void()>& before) {
  while (pid_ > 0) {
    siginfo_t seen{};
    const int kinds = WEXITED | WSTOPPED | WNOHANG | WNOWAIT;
    if (waitid(P_PID, static_cast<id_t>(pid_), &seen, kinds) != 0 || seen.si_pid == 0) return std::nullopt;
    if (seen.si_code == CLD_STOPPED || seen.si_code == CLD_TRAPPED) {
      const int number = seen.si_status;
      waitid(P_PID, static_cast<id_t>(pid_), &seen, WSTOPPED | WNOHANG);
      suspend(number);
      continue;
    }
    kill(-group_, SIGKILL);  // before waitid(): until then no other process can have its number
    before();
    waitid(P_PID, static_cast<id_t>(std::exchange(pid_, -1)), &seen, WEXITED);
    had_ = std::exchange(gave_, false);
    if (had_) give_terminal(getpgrp());
    if (seen.si_code == CLD_EXITED) return CommandEnd{seen.si_status, 0};
    return CommandEnd{signal_base + seen.si_status, seen.si_status};
  }
  return std::nullopt;
}

bool CommandGroup::has_ended() const {
  siginfo_t seen{};
  return pid_ > 0 && waitid(P_PID, static_cast<id_t>(pid_), &seen, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         seen.si_pid != 0;
}

void CommandGroup::suspend(int number) {
  const bool by_terminal = number == SIGTSTP || number == SIGTTIN || number == SIGTTOU;
  if (terminal_ < 0 || !by_terminal) return;
  // From now on the shell decides who has the terminal. In the background we must not take it back.
  if (std::exchange(gave_, false)) give_terminal(getpgrp());
  const bool asks = number != SIGTSTP;  // the command wants to use a terminal that it does not have
  const bool foreground = tcgetpgrp(terminal_) == getpgrp();
  if (asks && foreground) return go_on(true);
  // Suspend our whole job, so that the shell that started it takes the terminal back.
  if (has_job_control()) {
    kill(0, SIGTSTP);
    return;
  }
  // The command would ask for ever. The kernel also ends processes that nobody can continue.
  if (asks) kill(-group_, std::exchange(hung_up_, true) ? SIGKILL : SIGHUP);
  go_on(foreground);
}

void CommandGroup::resume() {
  if (pid_ > 0) go_on(may_take_terminal());
}

void CommandGroup::go_on(bool with_terminal) {
  if (with_terminal) {
    gave_ = true;
    stay_in_background();
    give_terminal(group_);
  }
  kill(-group_, SIGCONT);
}

bool CommandGroup::has_remains() const {
  return group_ > 0 && kill(-group_, 0) == 0;
}

// In the middle of a pipeline, other processes of our group may read from the terminal.
bool CommandGroup::may_take_terminal() const {
  return terminal_ >= 0 && isatty(STDIN_FILENO) != 0 && isatty(STDOUT_FILENO) != 0 && tcgetpgrp(terminal_) == getpgrp();
}

void CommandGroup::give_terminal(pid_t group) const {
  tcsetpgrp(terminal_, group);
}

void collect_orphans(const std::vector<pid_t>& but) {
  while (true) {
    siginfo_t seen{};
    if (waitid(P_ALL, 0, &seen, WEXITED | WNOHANG | WNOWAIT) != 0 || seen.si_pid == 0) return;
    if (std::ranges::find(but, seen.si_pid) != but.end() || kube::ChildProcess::awaits(seen.si_pid)) return;
    waitid(P_PID, static_cast<id_t>(seen.si_pid), &seen, WEXITED | WNOHANG);
  }
}

}  // namespace konductor::kondctl
