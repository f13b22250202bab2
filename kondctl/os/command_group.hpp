#pragma once

#include "kondctl/os/foreground.hpp"
#include "kondctl/os/inherited_state.hpp"
#include "kube/values/error.hpp"

#include <csignal>
#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace konductor::kondctl {

/// The end of a command's first process.
struct CommandEnd {
  int code = 0;    // exit code as a shell gives it: 128+n after signal n
  int signal = 0;  // the signal that ended it, or 0
  bool had_terminal = false;
};

/// A command and everything that it starts, in a process group of its own. It inherits our standard input and output,
/// and every file that this process inherited. If we are in the foreground of a terminal, it takes our place there: it
/// gets what is typed, and Ctrl-C and Ctrl-Z too. In a pipeline it takes that place only when it reads from the
/// terminal.
class CommandGroup {
 public:
  /// Remembers which files and signals were inherited. Make it before you open files or catch signals.
  CommandGroup() = default;
  ~CommandGroup();
  CommandGroup(const CommandGroup&) = delete;
  CommandGroup& operator=(const CommandGroup&) = delete;

  /// Calls `before` with the number of the process group, before anything runs in it. The first word is a path, or a
  /// name that is looked up on PATH. The error is Errc::not_found if there is no such program. Any other error means
  /// that it cannot be executed.
  Result<void> start(std::vector<std::string> words, const std::vector<std::string>& environment,
                     const std::function<void(pid_t)>& before);
  /// Sends the signal to all processes of the group, or only to the first.
  void signal(int number, bool only_first = false);
  /// Call this after SIGCHLD. Collects the first process if it has ended, and takes the terminal back. If the terminal
  /// has suspended the command, this process suspends itself too, as a shell expects.
  std::optional<CommandEnd> on_sigchld();
  /// Call this after SIGCONT. Continues the command, in the foreground if we are there.
  void resume();
  /// Call this after orphans were collected. Returns whether the group has no process left. From then on it gets no
  /// signal, because its number can be reused.
  bool forget_if_empty();

  /// The command's first process. It is -1 before the start and after the process was collected.
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] pid_t group() const { return group_; }
  [[nodiscard]] Foreground& foreground() { return foreground_; }

 private:
  void suspend(int number);
  void continue_group(bool with_terminal);

  InheritedState inheritance_;
  Foreground foreground_;
  bool hung_up_ = false;  // the command got SIGHUP, because it cannot have the terminal
  bool is_empty_ = true;
  pid_t pid_ = -1;
  pid_t group_ = -1;
};

}  // namespace konductor::kondctl
