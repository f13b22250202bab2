#include "kondctl/os/signals.hpp"

#include <algorithm>
#include <csignal>
#include <ranges>
#include <sys/signalfd.h>
#include <utility>

namespace konductor::kondctl {
namespace {

sigset_t not_ignored(std::span<const int> numbers) {
  sigset_t handled;
  sigemptyset(&handled);
  for (const int number : numbers) {
    struct sigaction now{};
    if (sigaction(number, nullptr, &now) != 0 || now.sa_handler != SIG_IGN) sigaddset(&handled, number);
  }
  return handled;
}

}  // namespace

std::vector<int> fatal_signals() {
  std::vector<int> numbers{SIGUSR1, SIGUSR2, SIGALRM, SIGSTKFLT, SIGXCPU, SIGXFSZ, SIGVTALRM, SIGPROF, SIGIO, SIGPWR};
  numbers.append_range(termination_signals);
  numbers.append_range(std::views::iota(SIGRTMIN, SIGRTMAX + 1));
  return numbers;
}

void catch_signals(boost::asio::signal_set& signals, std::span<const int> numbers) {
  const sigset_t handled = not_ignored(numbers);
  for (const int number : numbers)
    if (sigismember(&handled, number) == 1) signals.add(number);
  pthread_sigmask(SIG_UNBLOCK, &handled, nullptr);
}

void await_signals(boost::asio::signal_set& signals, std::function<void(int number)> handle) {
  signals.async_wait([&signals, handle = std::move(handle)](const boost::system::error_code& error, int number) {
    if (error) return;
    handle(number);
    await_signals(signals, handle);
  });
}

int wait_for_termination_signal(std::chrono::microseconds timeout) {
  const sigset_t handled = not_ignored(termination_signals);
  pthread_sigmask(SIG_BLOCK, &handled, nullptr);
  const auto seconds = std::chrono::floor<std::chrono::seconds>(timeout);
  const timespec limit{seconds.count(), std::chrono::nanoseconds{timeout - seconds}.count()};
  return std::max(sigtimedwait(&handled, nullptr, &limit), 0);
}

PendingSignals::PendingSignals(const boost::asio::any_io_executor& executor, std::span<const int> numbers)
    : handled_(not_ignored(numbers)), file_(executor) {
  pthread_sigmask(SIG_BLOCK, &handled_, &before_);
  const int file = signalfd(-1, &handled_, SFD_CLOEXEC | SFD_NONBLOCK);
  if (file < 0) return;
  file_.assign(file);
  // The handler does not read the signalfd, because that would consume the signal.
  file_.async_wait(boost::asio::posix::stream_descriptor::wait_read, [](const boost::system::error_code&) {});
}

PendingSignals::~PendingSignals() {
  // A signal that has arrived stays blocked, and so pending, until catch_signals() has a handler for it.
  if (!has_arrived()) pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

bool PendingSignals::has_arrived() const {
  sigset_t pending;
  sigpending(&pending);
  sigandset(&pending, &pending, &handled_);
  return sigisemptyset(&pending) == 0;
}

}  // namespace konductor::kondctl
