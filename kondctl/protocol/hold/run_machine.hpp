#pragma once

#include "kondctl/protocol/hold/leftover_roles.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"
#include "kondctl/protocol/hold/work_scope.hpp"

#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

struct RunSettings {
  Duration stop_grace = StopSettings{}.stop_grace;    // from SIGTERM to SIGKILL for leftovers, and at StopRequested
  Duration leftover_grace = std::chrono::seconds{2};  // how long strays and survivors may run under the claim
  std::optional<Duration> reader_grace = {};          // how long readers are awaited; absent: without a limit
  bool single_child = false;                          // while the first process lives, only it gets signals
  bool holds_nothing = false;                         // each grant is used up at once, as a unit of a rate is
  bool is_init = false;  // kondctl is process 1, so Linux kills all other processes when kondctl exits
};

struct CommandNotStarted {
  int code = 127;  // as in a shell: 126 cannot be executed, 127 not found
  std::string why;
};
/// The command's first process has ended. Like the next two events, this one lists all descendants, daemons too.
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
/// The work must stop although its claims are still held, so it gets the whole stop_grace.
struct StopRequested {
  std::string why;
};
/// A child of kondctl may have exited, other than the first process.
struct ChildExited {};
/// Nothing is left to do about the claims. kondctl exits as soon as a step after this event has no `wake_at`.
struct ClaimsReleased {};
using RunEvent = std::variant<Woken, HoldNotice, CommandNotStarted, CommandEnded, SignalReceived, ProcessesListed,
                              ChildExited, ClaimsReleased, StopRequested>;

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
  WorkEnded end;  // unknown if the command or a reader of its output was told to end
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
  /// The driver replies with ProcessesListed. It takes that listing before it executes the actions, because a signal
  /// can kill a parent, and only a living parent shows that a process in another session is work.
  bool lists_processes = false;
  std::optional<MonoTime> wake_at;
};

/// The state machine of `kondctl run` that supervises the command. A HoldNotice says whether the claims are still held.
/// From these notices and the user's signals the machine decides when to start, terminate and kill the command's
/// processes. The claims are released when the last process has ended.
///
/// WorkScope says which processes are work. LeftoverRoles says whether a leftover is awaited, stopped, or left to run
/// without the claim.
class RunMachine {
 public:
  explicit RunMachine(RunSettings settings = {}) : settings_(settings), scope_(settings.holds_nothing) {}

  [[nodiscard]] RunStep resume(const RunEvent& event, MonoTime now);
  /// Returns whether CommandEnded and ProcessesListed should have the pipes of each process. The driver may still leave
  /// them out if reading them takes long. No other event needs pipes, so no open file can delay a signal.
  [[nodiscard]] bool needs_pipes() const { return stage_ == Stage::running && !killed_at_; }

 private:
  enum class Stage {
    waiting,
    running,
    stopping,  // the work was told to end; the exit code is ExitCode::lost, even after a renewal
    releasing,
    lingering  // the claims are released, but kondctl's exit would kill the survivors
  };
  struct FirstEnd {
    int code;
    MonoTime time;
  };

  void on(const Woken&) {}
  void on(const HoldNotice& notice);
  void on(const StopRequested& event);
  void on(const CommandNotStarted& event);
  void on(const CommandEnded& event);
  void on(const SignalReceived& event);
  void on(const ProcessesListed& event);
  void on(const ChildExited& event);
  void on(const ClaimsReleased& event);
  void stop(const std::string& why, MonoTime kill_at);
  void pass_to_command(const SignalReceived& event, const WorkProcesses& work);
  void pass_to_leftovers(const SignalReceived& event, const WorkProcesses& work);
  void remember_signal(const WorkProcess& process, int number);
  void handle_listing();
  void handle_leftovers();
  void stop_all_leftovers();
  void let_go_after_grace(const WorkProcesses& survivors);
  void note_wait(const WorkProcesses& readers, const WorkProcesses& signalled);
  void stop_strays(const WorkProcesses& strays);
  void stop_readers(const WorkProcesses& readers);
  WorkProcesses terminate(const WorkProcesses& processes, LeftoverRole role);
  void kill_after_grace(const WorkProcesses& processes, std::optional<MonoTime>& deadline);
  void kill_all(const WorkProcesses& processes);
  WorkProcesses send_signal(const WorkProcesses& processes, int number);
  void report_killed(const WorkProcesses& processes);
  void report_denied(const WorkProcesses& processes);
  void finish(bool may_be_killed_by_guard);
  void release(WorkEnded end, int code);
  void linger();
  void list_again_by(MonoTime deadline);
  [[nodiscard]] bool is_reader_grace_over() const;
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

  WorkScope scope_;
  LeftoverRoles roles_;
  CommandProcesses listed_;                      // as last listed
  std::optional<FirstEnd> first_end_;            // how and when the command's first process has ended
  std::optional<MonoTime> list_at_;              // when to list the processes again
  std::optional<MonoTime> inspected_at_;         // when a listing last had the pipes of the leftovers
  std::optional<MonoTime> terminate_strays_at_;  // absent while there are none
  std::optional<MonoTime> kill_strays_at_;       // absent until they have got SIGTERM
  std::optional<MonoTime> kill_readers_at_;      // absent until they have got SIGTERM
  bool has_signalled_work_ = false;              // some process has the role `signalled`
  bool has_stopped_reader_ = false;              // at the end of reader_grace
  bool has_noted_wait_ = false;

  // Sets of pids. They only grow, because a listing can miss a process at the moment when its parent ends.
  std::set<int> terminated_;  // they got SIGTERM as leftovers
  std::set<int> killed_;
  std::set<int> reported_denied_;  // kondctl may not signal them, and has told the user
};

}  // namespace konductor::kondctl
