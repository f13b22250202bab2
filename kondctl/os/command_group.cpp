#include "kondctl/os/command_group.hpp"

#include "kondctl/os/program.hpp"
#include "kube/os/pipe.hpp"
#include "kube/os/process.hpp"

#include <cerrno>
#include <csignal>
#include <cstdlib>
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
  const InheritedState* inheritance;
  pid_t parent;
  int go;       // the command may run after one byte; at the end of the file it exits
  int failure;  // gets errno if exec() fails
};

// Runs in the child, while the parent may have other threads. So it only calls what is safe in a signal handler. Never
// returns.
[[noreturn]] void become(const ToRun& what) {
  setpgid(0, 0);
  // The guard kills the group too. This helps if somebody kills guard and parent at once.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != what.parent) _exit(signal_base - 1);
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

// Returns whether somebody can continue our process group after it was suspended. Nobody can if it contains the
// session's first process, as in a container, or if the shell that started it is gone. The kernel does not suspend such
// groups either.
bool has_job_control() {
  return getpgrp() != getsid(0) && getsid(getppid()) == getsid(0);
}

}  // namespace

CommandGroup::~CommandGroup() {
  if (pid_ > 0) signal(SIGKILL);
}

Result<void> CommandGroup::start(std::vector<std::string> words, const std::vector<std::string>& environment,
                                 const std::function<void(pid_t)>& before) {
  kube::Pipe go;
  kube::Pipe failure;
  if (!go.good() || !failure.good()) return why_not_run(words[0], errno);
  std::vector<std::string> variables = kube::merged_environment(environment);
  std::vector<char*> word_list = kube::pointers_to(words);
  std::vector<char*> variable_list = kube::pointers_to(variables);
  const ToRun what{word_list.data(), variable_list.data(), &inheritance_, getpid(), go.read_end(), failure.write_end()};
  const pid_t child = fork_with_signals_blocked();
  if (child == 0) {
    close(go.write_end());
    become(what);
  }
  if (child < 0) return why_not_run(words[0], errno);
  pid_ = group_ = child;
  setpgid(child, child);  // parent and child both do this, so that the group exists before it can be killed
  is_empty_ = false;
  before(group_);
  failure.close_write_end();
  if (foreground_.is_free()) foreground_.lend(group_);
  [[maybe_unused]] const auto written = write(go.write_end(), "g", 1);
  const int code = failure.read_failure();
  if (code == 0) return {};
  waitpid(std::exchange(pid_, -1), nullptr, 0);
  is_empty_ = true;
  foreground_.take_back();
  return why_not_run(words[0], code);
}

void CommandGroup::signal(int number, bool only_first) {
  if (only_first && pid_ > 0) kill(pid_, number);
  if (only_first || is_empty_) return;
  if (number == SIGINT) foreground_.end_sentinel();
  kill(-group_, number);
}

std::optional<CommandEnd> CommandGroup::on_sigchld() {
  if (is_empty_) return std::nullopt;
  // After the first process, the terminal can suspend the orphans of the group.
  const idtype_t children = pid_ > 0 ? P_PID : P_PGID;
  const auto number = static_cast<id_t>(group_);
  int suspended_by = 0;
  siginfo_t seen{};
  while (waitid(children, number, &seen, WSTOPPED | WNOHANG) == 0 && std::exchange(seen.si_pid, 0) != 0)
    suspended_by = seen.si_status;
  if (suspended_by != 0) suspend(suspended_by);
  if (pid_ < 0 || waitid(P_PID, number, &seen, WEXITED | WNOHANG) != 0 || seen.si_pid == 0) return std::nullopt;
  pid_ = -1;
  const bool had_terminal = foreground_.is_lent();
  foreground_.take_back();
  foreground_.end_sentinel();
  if (seen.si_code == CLD_EXITED) return CommandEnd{seen.si_status, 0, had_terminal};
  if (had_terminal) foreground_.restore_modes();
  return CommandEnd{signal_base + seen.si_status, seen.si_status, had_terminal};
}

bool CommandGroup::forget_if_empty() {
  is_empty_ = is_empty_ || (pid_ < 0 && kill(-group_, 0) != 0 && errno == ESRCH);
  return is_empty_;
}

void CommandGroup::suspend(int number) {
  const bool by_terminal = number == SIGTSTP || number == SIGTTIN || number == SIGTTOU;
  if (!foreground_.has_terminal() || !by_terminal) return;
  // From now on the shell decides who has the terminal. In the background we must not take it back.
  foreground_.take_back();
  const bool asks = number != SIGTSTP;  // the command wants to use a terminal that it does not have
  const bool foreground = foreground_.is_ours();
  if (asks && foreground) return continue_group(true);
  // Suspend our whole job, so that the shell that started it takes the terminal back.
  if (has_job_control()) {
    kill(0, SIGTSTP);
    return;
  }
  // The command would ask for ever. The kernel also ends processes that nobody can continue.
  if (asks) signal(std::exchange(hung_up_, true) ? SIGKILL : SIGHUP);
  continue_group(foreground);
}

void CommandGroup::resume() {
  continue_group(pid_ > 0 && foreground_.is_free());
}

void CommandGroup::continue_group(bool with_terminal) {
  if (with_terminal) foreground_.lend(group_);
  signal(SIGCONT);
}

}  // namespace konductor::kondctl
