#include "kondctl/os/signals.hpp"

#include <csignal>
#include <sys/signalfd.h>
#include <utility>

namespace konductor::kondctl {

namespace {

/// Returns the signals without those that our parent made us ignore.
sigset_t ours_of(std::span<const int> numbers) {
  sigset_t ours;
  sigemptyset(&ours);
  for (const int number : numbers) {
    struct sigaction now{};
    if (sigaction(number, nullptr, &now) != 0 || now.sa_handler != SIG_IGN) sigaddset(&ours, number);
  }
  return ours;
}

}  // namespace

void catch_signals(boost::asio::signal_set& heard, std::span<const int> numbers) {
  const sigset_t ours = ours_of(numbers);
  for (const int number : numbers) {
    if (sigismember(&ours, number) == 1) heard.add(number);
  }
  pthread_sigmask(SIG_UNBLOCK, &ours, nullptr);
}

void await_signals(boost::asio::signal_set& heard, std::function<void(int number)> handle) {
  heard.async_wait([&heard, handle = std::move(handle)](const boost::system::error_code& error, int number) {
    if (error) return;
    handle(number);
    await_signals(heard, handle);
  });
}

PendingSignals::PendingSignals(const boost::asio::any_io_executor& executor, std::span<const int> numbers)
    : ours_(ours_of(numbers)), file_(executor) {
  pthread_sigmask(SIG_BLOCK, &ours_, &before_);
  const int file = signalfd(-1, &ours_, SFD_CLOEXEC | SFD_NONBLOCK);
  if (file < 0) return;
  file_.assign(file);
  // Nobody reads from it, because that would consume the signal.
  file_.async_wait(boost::asio::posix::stream_descriptor::wait_read, [](const boost::system::error_code&) {});
}

PendingSignals::~PendingSignals() {
  if (!has_arrived()) pthread_sigmask(SIG_SETMASK, &before_, nullptr);
}

bool PendingSignals::has_arrived() const {
  sigset_t pending;
  sigpending(&pending);
  sigandset(&pending, &pending, &ours_);
  return sigisemptyset(&pending) == 0;
}

}  // namespace konductor::kondctl
