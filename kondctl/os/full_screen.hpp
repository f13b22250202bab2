#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/signal_set.hpp>

#include <array>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <termios.h>
#include <vector>

namespace konductor::kondctl {

struct WindowSize {
  std::size_t rows = 24;
  std::size_t columns = 80;
};
/// Returns the size of the terminal at standard output, or the default if it is unknown.
[[nodiscard]] WindowSize window_size() noexcept;

/// Switches the terminal at standard output to its alternate screen, and reads keys without an echo. The terminal is
/// restored by the destructor, and while Ctrl-Z suspends the process. Ctrl-C still sends SIGINT.
class FullScreen {
 public:
  struct Hooks {
    std::function<void(std::string_view bytes)> on_input;
    std::function<void()> exposed;  // the window has another size, or must be drawn again
    std::function<void()> closed;   // the terminal is gone, or a signal asks the process to end
  };

  /// Returns whether standard output is a terminal that can move its cursor.
  [[nodiscard]] static bool is_possible();

  FullScreen(const boost::asio::any_io_executor& executor, Hooks hooks);
  ~FullScreen();
  FullScreen(const FullScreen&) = delete;
  FullScreen& operator=(const FullScreen&) = delete;

  /// Writes the lines that differ from the last ones. They must fit into the window.
  void show(std::vector<std::string> lines);

 private:
  void enter();
  void leave();
  void read_keys();
  void on_signal(int number);

  Hooks hooks_;
  boost::asio::posix::stream_descriptor keys_;
  boost::asio::signal_set signals_;
  std::optional<termios> saved_modes_;  // set while the terminal is ours
  std::array<char, 4096> input_{};
  std::vector<std::string> shown_;
};

}  // namespace konductor::kondctl
