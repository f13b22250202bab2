#pragma once

#include "kondctl/protocol/hold/stop_machine.hpp"
#include "kondctl/protocol/hold/work_process.hpp"

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

struct RunSettings {
  Duration stop_grace = StopSettings{}.stop_grace;    // from SIGTERM to SIGKILL for strays (see RunMachine)
  Duration leftover_grace = std::chrono::seconds{2};  // how long strays may run before SIGTERM
  bool single_child = false;                          // while the first process lives, only it gets signals
};

struct CommandNotStarted {
  int code = 127;  // as in a shell: 126 cannot be executed, 127 not found
  std::string why;
};
/// The command's first process has ended.
struct CommandEnded {
  int code = 0;    // its exit code, or 128 plus the signal
  int signal = 0;  // the signal that ended it; 0: none
  WorkProcesses leftovers = {};
};
struct SignalReceived {
  int number = 0;
  WorkProcesses processes = {};   // needed only for a termination signal
  bool is_from_terminal = false;  // the terminal sent it to the command's group, not to kondctl
};
struct ProcessesListed {
  WorkProcesses processes;
};
using RunEvent = std::variant<Woken, HoldNotice, CommandNotStarted, CommandEnded, SignalReceived, ProcessesListed>;

[[nodiscard]] bool is_termination_signal(int signal);

/// The actions of a RunMachine. Its driver executes them in order.
struct StartCommand {};
struct SignalCommand {
  int number = 0;
  bool only_first = false;  // false: the command's whole process group gets the signal
};
struct SignalProcess {
  int pid = 0;  // as for kill(2): a group is negative
  int number = 0;
};
struct SetGuardDeadline {
  MonoTime kill_at;  // the watchdog process (GroupGuard) kills the command then, unless this is extended
};
struct ReleaseClaim {
  WorkEnded end;  // succeeded: exit code 0, and neither the command nor a reader of its output was told to end
  int code = 0;   // the exit code after the release
};
/// Exit without a release, or without waiting for it to finish.
struct Exit {
  int code = 0;
};
using RunAction = std::variant<SetGuardDeadline, StartCommand, SignalCommand, SignalProcess, ReleaseClaim, Exit>;

struct RunStep {
  std::vector<RunAction> actions;
  std::vector<std::string> errors;  // what was stopped or could not be stopped, and why
  std::vector<std::string> notes;
  bool lists_processes = false;  // the driver replies with ProcessesListed
  std::optional<MonoTime> wake_at;
};

/// The state machine of `kondctl run` that supervises the command. A HoldNotice says whether the claims are still held.
/// From these notices and the user's signals the machine decides when to start, terminate and kill the command's
/// processes. The claims are released when the last process has ended.
///
/// A leftover is a process that outlives the command's first process. A reader is a leftover that reads a pipe of the
/// work, as in `cmd > >(gzip)`. The machine waits for readers, for leftovers that were signalled to end, and for the
/// children of both. Other leftovers are strays, and are stopped.
class RunMachine {
 public:
  explicit RunMachine(RunSettings settings = {}) : settings_(settings) {}

  [[nodiscard]] RunStep resume(const RunEvent& event, MonoTime now);

 private:
  enum class Stage {
    waiting,
    running,
    stopping,  // a notice has told the work to end; the exit code is ExitCode::lost, even after a renewal
    releasing
  };
  struct FirstEnd {
    int code;
    MonoTime time;
  };

  void on(const Woken&) {}
  void on(const HoldNotice& notice);
  void on(const CommandNotStarted& event);
  void on(const CommandEnded& event);
  void on(const SignalReceived& event);
  void on(const ProcessesListed& event);
  void pass_to_command(const SignalReceived& event);
  void pass_to_leftovers(const SignalReceived& event);
  void remember_signal(const WorkProcess& process, int number);
  [[nodiscard]] WorkProcesses await_leftovers(const WorkProcesses& leftovers);
  void stop_strays(const WorkProcesses& strays);
  void kill_all(const WorkProcesses& processes);
  void send_signal(const WorkProcesses& processes, int number, std::string_view message_format);
  void report_killed(const WorkProcesses& processes);
  void report_denied(const WorkProcesses& processes);
  void finish(bool may_be_killed_by_guard);
  void release(WorkEnded end, int code);
  [[nodiscard]] bool is_working() const { return stage_ == Stage::running || stage_ == Stage::stopping; }

  RunSettings settings_;
  RunStep step_;
  MonoTime now_;
  Stage stage_ = Stage::waiting;
  int exit_code_ = 0;

  MonoTime claims_end_at_;
  MonoTime guard_at_;                  // the deadline of the watchdog process
  std::optional<MonoTime> kill_at_;    // when to send SIGKILL to work that was told to end
  std::optional<MonoTime> killed_at_;  // when SIGKILL was sent
  bool was_told_to_end_ = false;       // the command or a reader of its output got a termination signal
  bool has_sigterm_ = false;           // the first process got SIGTERM
  bool is_group_stopping_ = false;     // the command's process group got SIGTERM because of the claim
  int interrupts_ = 0;                 // the number of SIGINTs so far
  MonoTime interrupted_at_;

  std::optional<FirstEnd> first_end_;            // how and when the command's first process has ended
  WorkProcesses leftovers_;                      // as last listed
  std::optional<MonoTime> list_at_;              // when to list the processes again
  std::optional<MonoTime> terminate_strays_at_;  // absent while there are none
  std::optional<MonoTime> kill_strays_at_;       // absent until they have got SIGTERM
  bool has_noted_wait_ = false;

  // Sets of pids. They only grow, because a listing can miss a process at the moment when its parent ends.
  std::set<int> readers_;     // they have read output of the work, and may still be writing their result
  std::set<int> signalled_;   // they got a SIGTERM or SIGINT that kondctl has passed on
  std::set<int> terminated_;  // they got SIGTERM as strays
  std::set<int> killed_;
  std::set<int> reported_denied_;  // kondctl may not signal them, and has told the user
};

}  // namespace konductor::kondctl
