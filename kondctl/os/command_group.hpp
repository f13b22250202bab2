#pragma once

#include "kondctl/os/inheritance.hpp"
#include "kube/values/error.hpp"

#include <csignal>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace konductor::kondctl {

/// The end of a command.
struct CommandEnd {
  int code = 0;    // exit code as a shell gives it: 128+n after signal n
  int signal = 0;  // the signal that ended it, or 0
};

/// A command and everything that it starts, in a process group of its own. It inherits our standard input and output,
/// and every file that this process inherited. If we are in the foreground of a terminal, it takes our place there: it
/// gets what is typed, and Ctrl-C and Ctrl-Z too. In a pipeline it takes that place only when it reads from the
/// terminal.
class CommandGroup {
 public:
  /// Remembers which files and signals were inherited. Make it before you open files or catch signals.
  CommandGroup();
  ~CommandGroup();
  CommandGroup(const CommandGroup&) = delete;
  CommandGroup& operator=(const CommandGroup&) = delete;

  /// Calls `before` with the number of the process group, before anything runs in it. The first word is a path, or a
  /// name that is looked up on PATH. The error is Errc::not_found if there is no such program. Any other error means
  /// that it cannot be executed.
  Result<void> start(std::vector<std::string> words, const std::vector<std::string>& environment,
                     const std::function<void(pid_t)>& before);
  /// Sends the signal to all processes of the group.
  void signal(int number) const;
  /// Call this after SIGCHLD. Returns the end of the command, if it has ended. Everything left in its group is killed
  /// first. Then `before` is called, while no other process can have the group's number. If the terminal has suspended
  /// the command, this process suspends itself too, as a shell expects.
  std::optional<CommandEnd> look(const std::function<void()>& before);
  /// Returns whether the next look() finds the end of the command.
  [[nodiscard]] bool has_ended() const;
  /// Call this after SIGCONT. Continues the command, in the foreground if we are there.
  void resume();
  /// Returns whether a command that has ended left processes in its group. Killed processes need a moment to go.
  [[nodiscard]] bool has_remains() const;
  /// Returns whether the command had the terminal when it ended, so that nobody else got what was typed.
  [[nodiscard]] bool had_terminal() const { return had_; }
  /// The command's first process. It is -1 before the start and after the process was collected.
  [[nodiscard]] pid_t pid() const { return pid_; }

 private:
  void suspend(int number);
  void go_on(bool with_terminal);
  void give_terminal(pid_t group) const;
  [[nodiscard]] bool may_take_terminal() const;

  Inheritance inheritance_;
  int terminal_ = -1;     // -1: this process has no terminal
  bool gave_ = false;     // the command has our place at the terminal
  bool had_ = false;      // the command had the terminal when it ended
  bool hung_up_ = false;  // the command got SIGHUP, because it cannot have the terminal
  pid_t pid_ = -1;        // -1 before the start and after it was collected
  pid_t group_ = -1;
};

/// Collects orphaned processes that have ended. Process 1 of a container must do that, and so must a subreaper.
void collect_orphans(const std::vector<pid_t>& but);

}  // namespace konductor::kondctl
