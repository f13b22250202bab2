#pragma once

#include "kondctl/holding/claim_call.hpp"
#include "kondctl/holding/pipe_inspector.hpp"
#include "kondctl/os/command_group.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/process_tree.hpp"
#include "kondctl/protocol/hold/run_machine.hpp"

#include <boost/asio/posix/stream_descriptor.hpp>

#include <memory>
#include <optional>

namespace konductor::kondctl {

/// The call of `run`: runs the user's command while the claims are held. A RunMachine decides when the command starts
/// and stops, and this class does the process handling. A guard process kills the command if kondctl dies or freezes.
class CommandCall : public ClaimCall {
 public:
  /// Start `guard` early: it is forked, and would inherit the files and connections that are open by then.
  CommandCall(Session& session, ClaimPlan plan, std::unique_ptr<GroupGuard> guard);

  [[nodiscard]] std::vector<int> signals() const override;
  void on_signal(int number) override;
  /// Call this after the call has ended. Returns at once, unless kondctl is process 1 and its exit would kill a process
  /// that continues without the claim.
  void outlive_survivors();
  /// Call this at the end. If the command had the terminal, it alone has received Ctrl-C. This then sends SIGINT to
  /// kondctl's process group, so that a calling script stops too.
  void pass_on_interrupt();

 private:
  void on_notice(const HoldNotice& notice) override { resume_run(notice); }
  void on_closing(const std::string& why) override { resume_run(StopRequested{why}); }
  std::optional<MonoTime> on_time(MonoTime /*now*/) override { return resume_run(Woken{}); }
  [[nodiscard]] ExitCode exit_code() const override { return exit_code_; }

  /// Passes an event to the RunMachine and executes its actions. Returns when to wake the machine.
  std::optional<MonoTime> resume_run(const RunEvent& event);
  void execute(const RunAction& action);
  void start_command();
  void end_work(const ReleaseClaim& action);
  void on_child_signal();
  void reap_children();
  WorkProcesses list_processes();
  void await_terminal_request();

  std::unique_ptr<GroupGuard> guard_;
  CommandGroup command_;
  ProcessTree tree_;
  PipeInspector inspector_;
  boost::asio::posix::stream_descriptor terminal_requests_;  // readable when kondctl's group needs the terminal
  RunMachine run_;
  ExitCode exit_code_ = ExitCode::failed;
  bool is_interrupted_ = false;        // kondctl has received SIGINT
  bool has_missed_interrupt_ = false;  // only the command has received Ctrl-C
};

}  // namespace konductor::kondctl
