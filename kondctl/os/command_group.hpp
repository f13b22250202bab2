#pragma once

#include "kondctl/os/foreground.hpp"
#include "kondctl/os/inherited_state.hpp"
#include "kube/values/error.hpp"

#include <csignal>
#include <functional>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace konductor::kondctl {

/// The end of a command's first process.
struct CommandEnd {
  int code = 0;               // exit code as a shell gives it: 128+n after signal n
  int signal = 0;             // the signal that ended it, or 0
  bool had_terminal = false;  // the command was in the terminal's foreground
};

/// Runs the user's command and its descendants in a process group of their own. The command inherits our standard
/// files, and every file that this process inherited. If we are in the foreground of a terminal, the command gets the
/// foreground, and with it the keyboard input, Ctrl-C and Ctrl-Z. In a pipeline it gets the foreground only on demand.
class CommandGroup {
 public:
  /// Records the inherited files and signal state. Construct it before you open files or catch signals.
  CommandGroup() = default;
  ~CommandGroup();
  CommandGroup(const CommandGroup&) = delete;
  CommandGroup& operator=(const CommandGroup&) = delete;

  /// Calls `on_forked` with the process group id before the command runs. argv[0] is a path, or a name on PATH. The
  /// error is Errc::not_found if there is no such program. Any other error means that the program cannot be executed.
  /// `environment` has "NAME=VALUE" to set a variable, and "NAME" to remove one.
  Result<void> start(std::vector<std::string> argv, const std::vector<std::string>& environment,
                     const std::function<void(pid_t)>& on_forked);
  /// Sends the signal to all processes of the group, or only to the first.
  void signal(int number, bool only_first = false);
  /// Reaps the first process if it has ended, and takes the terminal back. If the terminal has suspended the command,
  /// this process suspends itself too, as a shell expects.
  std::optional<CommandEnd> on_sigchld();
  /// Call this after SIGCONT. Continues the command, in the foreground if we are there.
  void resume();
  /// Call this after reaping orphans. Returns whether the group is empty. If so, signal() no longer uses its id.
  bool forget_if_empty();

  /// The command's first process. It is -1 before the start, and after the process was reaped.
  [[nodiscard]] pid_t pid() const { return pid_; }
  [[nodiscard]] pid_t group() const { return group_; }
  [[nodiscard]] Foreground& foreground() { return foreground_; }

 private:
  void suspend(int number);
  void continue_group(bool with_terminal);

  InheritedState inherited_;
  Foreground foreground_;
  bool hung_up_ = false;  // the command got SIGHUP, because it cannot have the terminal
  bool is_empty_ = true;
  pid_t pid_ = -1;
  pid_t group_ = -1;
};

}  // namespace konductor::kondctl
