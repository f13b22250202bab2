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

constexpr int signal_base = 128;   // a shell reports a death by signal n as the exit code 128 + n
constexpr int not_run_code = 127;  // the child's exit code if it does not reach the command

struct ChildSetup {
  char** argv;
  char** environment;
  const InheritedState* inherited;
  pid_t parent;
  int go;          // a pipe: one byte lets the command run; at EOF the child exits
  int exec_error;  // a pipe that gets errno if exec() fails
};

// Runs after fork() in a process that may have had other threads, so it calls only async-signal-safe functions.
[[noreturn]] void run_child(const ChildSetup& setup) {
  setpgid(0, 0);
  // PR_SET_PDEATHSIG covers the case that the guard process and the parent are killed together.
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != setup.parent) _exit(not_run_code);
  char go = 0;
  if (TEMP_FAILURE_RETRY(read(setup.go, &go, 1)) != 1) _exit(not_run_code);
  const int code = setup.inherited->exec(setup.argv, setup.environment);
  [[maybe_unused]] const auto written = write(setup.exec_error, &code, sizeof code);
  _exit(not_run_code);
}

// Returns whether a shell can continue our process group after a suspension. That is not so if the group contains the
// session leader, as in a container, or if its shell is gone. The kernel does not suspend such groups either.
bool has_job_control() {
  return getpgrp() != getsid(0) && getsid(getppid()) == getsid(0);
}

}  // namespace

CommandGroup::~CommandGroup() {
  if (pid_ > 0) signal(SIGKILL);
}

Result<void> CommandGroup::start(std::vector<std::string> argv, const std::vector<std::string>& environment,
                                 const std::function<void(pid_t)>& on_forked) {
  kube::Pipe go;
  kube::Pipe exec_error;
  if (!go.good() || !exec_error.good()) return std::unexpected(explain_exec_failure(argv[0], errno));
  std::vector<std::string> variables = kube::merged_environment(environment);
  std::erase_if(variables, [](const std::string& variable) { return !variable.contains('='); });
  std::vector<char*> argv_pointers = kube::pointers_to(argv);
  std::vector<char*> variable_list = kube::pointers_to(variables);
  const ChildSetup setup{argv_pointers.data(), variable_list.data(),  &inherited_, getpid(),
                         go.read_end(),        exec_error.write_end()};
  // The child waits for a byte on `go`. So the command runs only after `on_forked` has returned, and after the command
  // has got the terminal. A successful exec() closes `exec_error`, and read_failure() then returns 0.
  const pid_t child = fork_with_signals_blocked();
  if (child == 0) {
    close(go.write_end());
    run_child(setup);
  }
  if (child < 0) return std::unexpected(explain_exec_failure(argv[0], errno));
  pid_ = child;
  group_ = child;
  setpgid(child, child);  // parent and child both do this, so that the group exists before it can be killed
  is_empty_ = false;
  on_forked(group_);
  exec_error.close_write_end();
  if (foreground_.is_free()) foreground_.lend(group_);
  [[maybe_unused]] const auto written = write(go.write_end(), "g", 1);
  const int code = exec_error.read_failure();
  if (code == 0) return {};
  waitpid(std::exchange(pid_, -1), nullptr, 0);
  is_empty_ = true;
  foreground_.take_back();
  return std::unexpected(explain_exec_failure(argv[0], code));
}

void CommandGroup::signal(int number, bool only_first) {
  if (only_first && pid_ > 0) kill(pid_, number);
  if (only_first || is_empty_) return;
  // Our own SIGINT must not reach the sentinel, whose death would be taken for a Ctrl-C.
  if (number == SIGINT) foreground_.end_sentinel();
  kill(-group_, number);
}

std::optional<CommandEnd> CommandGroup::on_sigchld() {
  if (is_empty_) return std::nullopt;
  // After the first process has ended, the terminal can still suspend the orphans of the group.
  const idtype_t id_type = pid_ > 0 ? P_PID : P_PGID;
  const auto id = static_cast<id_t>(group_);
  int suspended_by = 0;
  siginfo_t seen{};
  while (waitid(id_type, id, &seen, WSTOPPED | WNOHANG) == 0 && seen.si_pid != 0) {
    suspended_by = seen.si_status;
    seen.si_pid = 0;  // waitid() succeeds even if no child has changed, and only an si_pid of 0 shows that
  }
  if (suspended_by != 0) suspend(suspended_by);
  if (pid_ < 0 || waitid(P_PID, id, &seen, WEXITED | WNOHANG) != 0 || seen.si_pid == 0) return std::nullopt;
  pid_ = -1;
  const bool had_terminal = foreground_.is_lent();
  foreground_.take_back();
  foreground_.end_sentinel();
  if (seen.si_code == CLD_EXITED) return CommandEnd{seen.si_status, /*signal=*/0, had_terminal};
  // A signal has killed the command, which may have left the terminal in raw mode.
  if (had_terminal) foreground_.restore_modes();
  return CommandEnd{signal_base + seen.si_status, seen.si_status, had_terminal};
}

bool CommandGroup::forget_if_empty() {
  is_empty_ = is_empty_ || (pid_ < 0 && kill(-group_, 0) != 0 && errno == ESRCH);
  return is_empty_;
}

/// Reacts to the signal that has suspended the command, as if the command were a direct child of the user's shell.
void CommandGroup::suspend(int number) {
  const bool by_terminal = number == SIGTSTP || number == SIGTTIN || number == SIGTTOU;
  if (!foreground_.has_terminal() || !by_terminal) return;
  // From now on the shell decides who has the terminal. In the background we must not take it back.
  foreground_.take_back();
  const bool wants_terminal = number != SIGTSTP;  // the command used the terminal from the background
  const bool is_in_foreground = foreground_.is_ours();
  if (wants_terminal && is_in_foreground) return continue_group(/*with_terminal=*/true);
  // Suspend our whole job, so that the shell that started it takes the terminal back.
  if (has_job_control()) {
    kill(0, SIGTSTP);
    return;
  }
  // The command can never get the terminal. End it, as the kernel ends an orphaned process group.
  if (wants_terminal) {
    signal(hung_up_ ? SIGKILL : SIGHUP);
    hung_up_ = true;
  }
  continue_group(/*with_terminal=*/is_in_foreground);
}

void CommandGroup::resume() {
  continue_group(/*with_terminal=*/pid_ > 0 && foreground_.is_free());
}

void CommandGroup::continue_group(bool with_terminal) {
  if (with_terminal) foreground_.lend(group_);
  signal(SIGCONT);
}

}  // namespace konductor::kondctl
