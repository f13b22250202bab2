#include "core/loader/foreign_code.hpp"

#include <cstdio>
#include <cstdlib>
#include <fcntl.h>
#include <iostream>
#include <unistd.h>

namespace konductor::core {
namespace {

bool is_in_foreign_code = false;

void refuse_foreign_exit() {
  if (!is_in_foreign_code) return;
  std::fputs("a plugin has called exit()\n", stderr);
  ::_exit(1);
}

void send_output_to(int file) {
  std::cout.flush();
  std::fflush(stdout);
  ::dup2(file, STDOUT_FILENO);
}

}  // namespace

ForeignCode::ForeignCode()
    : output_(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)), was_in_foreign_code_(is_in_foreign_code) {
  [[maybe_unused]] static const int once = std::atexit(refuse_foreign_exit) + std::at_quick_exit(refuse_foreign_exit);
  if (output_ >= 0) divert_output();
  is_in_foreign_code = true;
}

ForeignCode::~ForeignCode() {
  is_in_foreign_code = was_in_foreign_code_;
  if (output_ < 0) return;
  send_output_to(output_);
  ::close(output_);
}

InheritanceGuard::InheritanceGuard() {
  for (std::size_t i = 0; i < limits_.size(); ++i) ::getrlimit(static_cast<int>(i), &limits_[i]);
  for (std::size_t i = 1; i < actions_.size(); ++i) ::sigaction(static_cast<int>(i), nullptr, &actions_[i]);
  ::pthread_sigmask(SIG_SETMASK, nullptr, &blocked_);
}

InheritanceGuard::~InheritanceGuard() {
  for (std::size_t i = 0; i < limits_.size(); ++i) ::setrlimit(static_cast<int>(i), &limits_[i]);
  // Restore only whether a signal is ignored. Handlers that the plugin has installed stay, because its runtime needs
  // them, and because exec() resets them for child processes.
  for (std::size_t i = 1; i < actions_.size(); ++i) {
    struct sigaction now{};
    ::sigaction(static_cast<int>(i), nullptr, &now);
    const bool is_ignored = now.sa_handler == SIG_IGN;
    const bool was_ignored = actions_[i].sa_handler == SIG_IGN;
    if (is_ignored != was_ignored) ::sigaction(static_cast<int>(i), &actions_[i], nullptr);
  }
  ::pthread_sigmask(SIG_SETMASK, &blocked_, nullptr);
}

void divert_output() {
  send_output_to(STDERR_FILENO);
}

}  // namespace konductor::core
