#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/signal_set.hpp>

#include <array>
#include <csignal>
#include <functional>
#include <span>

namespace konductor::kondctl {

/// Signals that end a wait or a command.
inline constexpr std::array<int, 4> termination_signals{SIGINT, SIGTERM, SIGHUP, SIGQUIT};

/// Adds the signals to `heard`, and unblocks them. Signals that our parent made us ignore stay ignored (nohup, a
/// background job of a script).
void catch_signals(boost::asio::signal_set& heard, std::span<const int> numbers);

/// Calls `handle` on the event loop for each signal of `heard`, until that is destroyed.
void await_signals(boost::asio::signal_set& heard, std::function<void(int number)> handle);

/// Holds signals back for the next catch_signals(). While this object lives, they only show that they came. A signal
/// that came stays pending until catch_signals().
class PendingSignals {
 public:
  PendingSignals(const boost::asio::any_io_executor& executor, std::span<const int> numbers);
  ~PendingSignals();
  PendingSignals(const PendingSignals&) = delete;
  PendingSignals& operator=(const PendingSignals&) = delete;
  [[nodiscard]] bool has_arrived() const;

 private:
  sigset_t ours_;
  sigset_t before_{};
  boost::asio::posix::stream_descriptor file_;  // wakes the event loop when a signal is pending
};

}  // namespace konductor::kondctl
