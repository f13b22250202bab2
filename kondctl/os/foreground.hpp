#pragma once

#include <optional>
#include <sys/types.h>
#include <termios.h>

namespace konductor::kondctl {

/// Lends the foreground of our terminal to a command's process group, and takes it back. Only the foreground group
/// may read from the terminal, and only it gets Ctrl-C and Ctrl-Z.
class Foreground {
 public:
  Foreground();
  ~Foreground();
  Foreground(const Foreground&) = delete;
  Foreground& operator=(const Foreground&) = delete;

  [[nodiscard]] bool has_terminal() const { return terminal_ >= 0; }
  [[nodiscard]] bool is_ours() const;
  [[nodiscard]] bool is_lent() const { return borrower_ > 0; }
  /// Returns whether the command may get the foreground before it uses the terminal. Not in a pipeline, where other
  /// processes of our group may read from the terminal.
  [[nodiscard]] bool is_free() const;

  void lend(pid_t group);
  void take_back();
  /// Call this if a signal has ended the borrower, which then could not leave raw mode. A shell does the same.
  void restore_modes() const;

  /// Returns a signalfd that becomes readable when a process of our own group uses the terminal from the background
  /// (SIGTTIN, SIGTTOU), or -1. The caller closes it.
  [[nodiscard]] int open_requests() const;
  /// Call this when that signalfd is readable. Takes the foreground back for that process, such as a pager.
  void serve_request(int file);

  /// Call this after SIGCHLD. Returns true once after each Ctrl-C. We get no SIGINT while the foreground is lent, and
  /// the command may catch it. So an idle sentinel process in the command's group reveals Ctrl-C by dying.
  [[nodiscard]] bool poll_interrupt();
  /// Kills the sentinel. Call this before sending SIGINT to the group, and before checking that the group is empty.
  void end_sentinel();
  [[nodiscard]] pid_t sentinel() const { return sentinel_; }

 private:
  void reap_sentinel(int flags);

  int terminal_ = -1;             // -1: this process has no terminal
  pid_t borrower_ = -1;           // the group that has the foreground from us; -1: none
  std::optional<termios> modes_;  // from before the first lend()
  bool is_shared_ = false;        // another process of our group has used the terminal
  pid_t sentinel_ = -1;
  bool is_interrupted_ = false;  // until poll_interrupt() has returned it
};

}  // namespace konductor::kondctl
