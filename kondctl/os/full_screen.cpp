#include "kondctl/os/full_screen.hpp"

#include "kondctl/os/file.hpp"
#include "kondctl/os/signals.hpp"
#include "kube/os/environment.hpp"

#include <cerrno>
#include <csignal>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utility>

namespace konductor::kondctl {
namespace {

// The alternate screen, no cursor, and no wrapping: a wide character then cannot push a line into the next one.
constexpr std::string_view enter_sequence = "\x1b[?1049h\x1b[?25l\x1b[?7l";
constexpr std::string_view leave_sequence = "\x1b[0m\x1b[?7h\x1b[?25h\x1b[?1049l";
constexpr std::array screen_signals{SIGWINCH, SIGTSTP, SIGCONT, SIGUSR1, SIGUSR2};

void write_all(std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(STDOUT_FILENO, text.data(), text.size());
    if (written < 0 && errno != EINTR) return;  // read_keys() notices that the terminal is gone
    if (written > 0) text.remove_prefix(static_cast<std::size_t>(written));
  }
}

/// Returns when the process is continued. Unlike SIGSTOP, this does nothing if there is no shell to continue it.
void suspend() {
  struct sigaction by_default{};
  struct sigaction ours{};
  by_default.sa_handler = SIG_DFL;
  sigaction(SIGTSTP, &by_default, &ours);
  raise(SIGTSTP);
  sigaction(SIGTSTP, &ours, nullptr);
}

}  // namespace

WindowSize window_size() noexcept {
  winsize size{};
  if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 || size.ws_row == 0 || size.ws_col == 0) return {};
  return {size.ws_row, size.ws_col};
}

bool FullScreen::is_possible() {
  return is_terminal(StandardFile::output) && kube::system_environment().variable("TERM") != "dumb";
}

FullScreen::FullScreen(const boost::asio::any_io_executor& executor, Hooks hooks)
    : hooks_(std::move(hooks)), keys_(executor), signals_(executor) {
  catch_signals(signals_, screen_signals);
  await_signals(signals_, [this](int number) { on_signal(number); });
  enter();
  // Asio makes its files non-blocking. Standard input would stay so for the shell, so this opens the terminal again.
  int file = open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NOCTTY);
  if (file < 0) file = open("/proc/self/fd/1", O_RDONLY | O_CLOEXEC | O_NOCTTY);
  if (file < 0) return;  // without a keyboard, only a signal ends the view
  keys_.assign(file);
  read_keys();
}

FullScreen::~FullScreen() {
  leave();
}

void FullScreen::show(std::vector<std::string> lines) {
  std::string text;
  for (std::size_t row = 0; row < lines.size(); ++row)
    if (row >= shown_.size() || lines[row] != shown_[row])
      text += fmt::format("\x1b[{};1H\x1b[2K{}", row + 1, lines[row]);  // go to the row, erase it, write it
  write_all(text);
  shown_ = std::move(lines);
}

void FullScreen::enter() {
  // In the background the terminal has the shell's settings, which must not be saved. This waits for the foreground.
  tcdrain(STDOUT_FILENO);
  termios settings{};
  if (tcgetattr(STDOUT_FILENO, &settings) != 0) return;
  if (!saved_modes_) {
    saved_modes_ = settings;
    write_all(enter_sequence);
  }
  settings.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO);
  settings.c_cc[VMIN] = 1;
  settings.c_cc[VTIME] = 0;
  tcsetattr(STDOUT_FILENO, TCSANOW, &settings);
}

void FullScreen::leave() {
  const auto before = std::exchange(saved_modes_, std::nullopt);
  if (!before) return;
  write_all(leave_sequence);
  tcsetattr(STDOUT_FILENO, TCSANOW, &*before);
}

void FullScreen::read_keys() {
  keys_.async_read_some(boost::asio::buffer(input_), [this](const boost::system::error_code& error, std::size_t size) {
    if (error == boost::asio::error::operation_aborted) return;
    if (error) return hooks_.closed();
    hooks_.on_input({input_.data(), size});
    read_keys();
  });
}

void FullScreen::on_signal(int number) {
  if (number == SIGUSR1 || number == SIGUSR2) return hooks_.closed();
  if (number == SIGTSTP) {
    leave();
    suspend();
  }
  if (number != SIGWINCH) enter();
  shown_.clear();
  hooks_.exposed();
}

}  // namespace konductor::kondctl
