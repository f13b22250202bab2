#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/signal_set.hpp>

#include <array>
#include <chrono>
#include <csignal>
#include <functional>
#include <span>
#include <vector>

namespace konductor::kondctl {

/// Signals that end a wait or a command.
inline constexpr std::array<int, 4> termination_signals{SIGINT, SIGTERM, SIGHUP, SIGQUIT};

/// Returns the signals whose default action ends a process, except SIGPIPE and those of a crash. A wait must catch all
/// of them: an image can name any as its stop signal, and Linux drops a signal for process 1 that has no handler.
[[nodiscard]] std::vector<int> fatal_signals();

/// Adds `numbers` to `signals`, and unblocks them. Signals that our parent made us ignore stay ignored (nohup, a
/// background job of a script).
void catch_signals(boost::asio::signal_set& signals, std::span<const int> numbers);

/// Calls `handle` on the event loop for each signal that arrives, until `signals` is destroyed.
void await_signals(boost::asio::signal_set& signals, std::function<void(int number)> handle);

/// Blocks the termination signals, and waits up to `timeout` for one of them. Returns its number, or 0. This is for a
/// process whose event loop has stopped. Linux delivers a blocked signal to process 1 too.
[[nodiscard]] int wait_for_termination_signal(std::chrono::microseconds timeout);

/// Blocks signals during start-up, and reports whether one has arrived. That signal stays pending for catch_signals().
class PendingSignals {
 public:
  PendingSignals(const boost::asio::any_io_executor& executor, std::span<const int> numbers);
  ~PendingSignals();
  PendingSignals(const PendingSignals&) = delete;
  PendingSignals& operator=(const PendingSignals&) = delete;
  [[nodiscard]] bool has_arrived() const;

 private:
  sigset_t handled_;
  sigset_t before_{};                           // the signal mask to restore
  boost::asio::posix::stream_descriptor file_;  // wakes the event loop when a signal is pending
};

}  // namespace konductor::kondctl
