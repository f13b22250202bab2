#pragma once

#include "kondctl/acquire/stop_machine.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// The types below are the events for a RunMachine.
struct CommandNotStarted {
  int code = 127;  // as in a shell: 126 cannot be executed, 127 not found
  std::string why;
};
struct CommandEnded {
  int code = 0;    // the command's exit code, or 128 plus the signal
  int signal = 0;  // the signal that ended the command; 0: none
};
struct SignalCame {
  int number = 0;
};
using RunEvent = std::variant<Woken, Notice, CommandNotStarted, CommandEnded, SignalCame>;

/// The types below are the actions of a RunMachine. Its driver carries them out in their order.
struct StartCommand {};
struct SignalCommand {
  int number = 0;  // sent to the whole process group of the command
};
struct TellGuard {
  MonoTime kill_at;  // the guard kills the command then, unless it gets another time
};
struct ReleaseClaim {
  WorkEnded end;  // a success: the command exited with 0, and nobody had told it to end
  int code = 0;   // the exit code after the release
};
struct Exit {};  // without waiting for the release
using RunAction = std::variant<TellGuard, StartCommand, SignalCommand, ReleaseClaim, Exit>;

struct RunStep {
  std::vector<RunAction> actions;
  std::vector<std::string> errors;  // why the exit code is not that of the command
  std::optional<MonoTime> wake_at;
};

/// Turns the notices of a Tenure, and the user's signals, into the start of a command and signals for it.
class RunMachine {
 public:
  [[nodiscard]] RunStep resume(const RunEvent& event, MonoTime now);

 private:
  enum class Stage {
    waiting,
    running,
    stopping,  // a notice has told the command to end; the exit code is ExitCode::lost, even after a renewal
    releasing
  };

  void on(const Woken&) {}
  void on(const Notice& notice);
  void on(const CommandNotStarted& event);
  void on(const CommandEnded& event);
  void on(const SignalCame& event);
  void release(WorkEnded end, int code);
  [[nodiscard]] bool command_runs() const { return stage_ == Stage::running || stage_ == Stage::stopping; }

  RunStep step_;
  MonoTime now_;
  Stage stage_ = Stage::waiting;
  MonoTime guard_at_;
  std::optional<MonoTime> kill_at_;  // when to kill a command that was told to end
  bool killed_ = false;
  bool told_to_end_ = false;  // the command got a signal that asks it to end
  int interrupts_ = 0;
};

}  // namespace konductor::kondctl
