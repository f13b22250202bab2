#pragma once

#include "kondctl/acquire/run_machine.hpp"
#include "kondctl/holding/claim_call.hpp"
#include "kondctl/os/command_group.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/stray_processes.hpp"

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
  void pass_on_interrupt() const;

 private:
  void on_notice(const Notice& notice) override { tell_run(notice); }
  std::optional<MonoTime> on_time(MonoTime /*now*/) override { return tell_run(Woken{}); }
  [[nodiscard]] ExitCode exit_code() const override { return exit_code_; }

  /// Returns when to wake the machine.
  std::optional<MonoTime> tell_run(const RunEvent& event);
  void execute(const RunAction& action);
  void start_command();
  void look_at_children();
  bool await_inner_claims();
  void await_end(CommandEnd how, MonoTime until);

  std::unique_ptr<GroupGuard> guard_;
  CommandGroup command_;
  StrayProcesses strays_;
  kube::BootTimer remains_timer_;
  RunMachine run_;
  ExitCode exit_code_ = ExitCode::failed;
  bool passed_on_end_ = false;  // the command's group has got SIGTERM or SIGINT; a second one might hurry it
  std::optional<MonoTime> inner_claims_until_;  // set once a kondctl inside the command was asked to end
};

}  // namespace konductor::kondctl
