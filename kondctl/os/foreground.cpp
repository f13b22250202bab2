#include "kondctl/os/foreground.hpp"

#include "kondctl/os/inherited_state.hpp"
#include "kube/os/system_calls.hpp"

#include <csignal>
#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {
namespace {

sigset_t request_signals() {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTTIN);
  sigaddset(&signals, SIGTTOU);
  return signals;
}

// This is the sentinel's main function. It starts with all signals blocked, and its parent may have had threads.
[[noreturn]] void await_interrupt(pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(0);
  prctl(PR_SET_NAME, "run-sentinel");
  kube::close_files(kube::Close::now, 0);
  sigset_t others;
  sigfillset(&others);
  // If kondctl ignores SIGINT, the signal stays blocked, so the sentinel reports no Ctrl-C.
  if (std::signal(SIGINT, SIG_DFL) != SIG_IGN) sigdelset(&others, SIGINT);
  while (true) sigsuspend(&others);  // NOLINT(concurrency-mt-unsafe): the child has one thread
}

pid_t start_sentinel(pid_t group) {
  const pid_t parent = getpid();
  const pid_t child = fork_with_signals_blocked();
  if (child == 0) await_interrupt(parent);
  if (child > 0) setpgid(child, group);
  return child;
}

}  // namespace

Foreground::Foreground() : terminal_(open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY)) {}

Foreground::~Foreground() {
  end_sentinel();
  if (terminal_ >= 0) close(terminal_);
}

bool Foreground::is_ours() const {
  return terminal_ >= 0 && tcgetpgrp(terminal_) == getpgrp();
}

bool Foreground::is_free() const {
  return !is_shared_ && is_ours() && isatty(STDIN_FILENO) != 0 && isatty(STDOUT_FILENO) != 0;
}

void Foreground::lend(pid_t group) {
  // Our group is now in the background. Ignoring these signals keeps them from suspending us or a credential plugin.
  // Blocking them too keeps them pending for open_requests().
  const sigset_t requests = request_signals();
  std::signal(SIGTTIN, SIG_IGN);
  std::signal(SIGTTOU, SIG_IGN);
  pthread_sigmask(SIG_BLOCK, &requests, nullptr);
  if (sentinel_ < 0) sentinel_ = start_sentinel(group);
  if (termios modes{}; !modes_ && tcgetattr(terminal_, &modes) == 0) modes_ = modes;
  borrower_ = group;
  tcsetpgrp(terminal_, group);
}

void Foreground::take_back() {
  if (is_lent()) tcsetpgrp(terminal_, getpgrp());
  borrower_ = -1;
}

void Foreground::restore_modes() const {
  if (modes_ && !is_shared_) tcsetattr(terminal_, TCSANOW, &*modes_);
}

int Foreground::open_requests() const {
  const sigset_t requests = request_signals();
  return terminal_ < 0 ? -1 : signalfd(-1, &requests, SFD_CLOEXEC | SFD_NONBLOCK);
}

void Foreground::serve_request(int file) {
  bool is_requested = false;
  for (signalfd_siginfo request{}; read(file, &request, sizeof request) > 0;) is_requested = true;
  if (!is_requested) return;
  is_shared_ = true;
  // If the signal has suspended a script that runs us, its shell may have taken the foreground already.
  if (tcgetpgrp(terminal_) != borrower_) borrower_ = -1;
  take_back();
  if (is_ours()) kill(0, SIGCONT);  // continues the process of our group that the terminal has suspended
}

bool Foreground::poll_interrupt() {
  reap_sentinel(WNOHANG);
  return std::exchange(is_interrupted_, false);
}

void Foreground::end_sentinel() {
  if (sentinel_ < 0) return;
  kill(sentinel_, SIGKILL);
  reap_sentinel(/*flags=*/0);
}

void Foreground::reap_sentinel(int flags) {
  if (sentinel_ < 0) return;
  int status = 0;
  if (TEMP_FAILURE_RETRY(waitpid(sentinel_, &status, flags)) == 0) return;
  sentinel_ = -1;
  is_interrupted_ = is_interrupted_ || (WIFSIGNALED(status) && WTERMSIG(status) == SIGINT);
}

}  // namespace konductor::kondctl
