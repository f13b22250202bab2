#pragma once

#include "kondctl/holding/claim_call.hpp"
#include "kondctl/os/command_group.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/process_tree.hpp"
#include "kondctl/protocol/hold/run_machine.hpp"

#include <boost/asio/posix/stream_descriptor.hpp>

#include <memory>
#include <optional>

namespace konductor::kondctl {

/// Runs a command while claims are held: `run`. A RunMachine decides when the command starts and ends.
class CommandCall : public ClaimCall {
 public:
  /// `guard` must be forked before other things exist that it could inherit.
  CommandCall(Session& session, ClaimPlan plan, std::unique_ptr<GroupGuard> guard);

  [[nodiscard]] std::span<const int> signals() const override;
  void on_signal(int number) override;
  /// Call this at the end. If only the command has got Ctrl-C, because it had the terminal, this passes the signal on
  /// to our process group: for example to the script that runs us.
  void pass_on_interrupt();

 private:
  void on_notice(const HoldNotice& notice) override;
  std::optional<MonoTime> on_time(MonoTime /*now*/) override { return tell_run(Woken{}); }
  [[nodiscard]] ExitCode exit_code() const override { return exit_code_; }

  /// Returns when to wake the machine.
  std::optional<MonoTime> tell_run(const RunEvent& event);
  void execute(const RunAction& action);
  void start_command();
  void end_work(const ReleaseClaim& action);
  void look_at_children();
  void collect_children();
  WorkProcesses list_work();
  void await_terminal_request();

  std::unique_ptr<GroupGuard> guard_;
  CommandGroup command_;
  ProcessTree tree_;
  WorkProcesses daemons_;  // of the last list_work()
  boost::asio::posix::stream_descriptor terminal_requests_;
  RunMachine run_;
  ExitCode exit_code_ = ExitCode::failed;
  bool holds_nothing_ = false;         // each claim was used up by its grant
  bool is_interrupted_ = false;        // this process has got SIGINT
  bool has_missed_interrupt_ = false;  // only the command has got Ctrl-C
};

}  // namespace konductor::kondctl
