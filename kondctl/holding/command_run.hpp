#pragma once

#include "kondctl/acquire/run_machine.hpp"
#include "kondctl/client/dialogue_driver.hpp"
#include "kondctl/holding/joint_tenure.hpp"
#include "kondctl/os/command_group.hpp"
#include "kondctl/os/group_guard.hpp"
#include "kondctl/os/stray_processes.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/signal_set.hpp>

#include <memory>
#include <optional>

namespace konductor::kondctl {

/// Runs a command while claims are held. Drives the machines that decide when it starts and ends.
class CommandRun {
 public:
  /// `guard` must be forked before other things exist that it could inherit. `parts[main]` is not from --with.
  CommandRun(Session& session, std::vector<JointNeed> parts, std::size_t main, RunSettings settings,
             std::unique_ptr<GroupGuard> guard);

  /// Runs until everything is over. Returns the exit code.
  int run();
  [[nodiscard]] const JointTenure& tenure() const { return tenure_; }

 private:
  JointTenure::Hooks hooks();
  void tell(const RunEvent& event);
  void execute(const RunAction& action);
  void start();
  void on_signal(int number);
  void look_at_children();
  bool await_inner_claims();
  void await_end(CommandEnd end, MonoTime until);

  Session& session_;
  RunSettings settings_;
  std::unique_ptr<GroupGuard> guard_;
  CommandGroup command_;
  StrayProcesses strays_;
  boost::asio::signal_set signals_;
  kube::BootTimer remains_timer_;
  JointTenure tenure_;
  Dialogue dialogue_;
  std::size_t main_;
  std::optional<RunMachine> run_;  // set once all claims are granted
  std::optional<MonoTime> wake_at_;
  bool has_begun_ = false;      // the command was started
  bool passed_on_end_ = false;  // the command's group has got SIGTERM or SIGINT; a second one might hurry it
  std::optional<MonoTime> inner_claims_until_;  // set once a kondctl inside the command was asked to end
};

}  // namespace konductor::kondctl
