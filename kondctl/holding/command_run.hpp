#pragma once

#include "kondctl/acquire/run_machine.hpp"
#include "kondctl/holding/tenure.hpp"
#include "os/clock.hpp"
#include "os/command_group.hpp"
#include "os/group_guard.hpp"

#include <boost/asio/signal_set.hpp>

#include <memory>
#include <optional>

namespace konductor::kondctl {

/// Runs a command while a claim is held. Drives the machines that decide when it starts and ends.
class CommandRun {
 public:
  /// `guard` must be forked before other things exist that it could inherit.
  CommandRun(Session& session, ClaimWish wish, RunSettings settings, std::unique_ptr<io::GroupGuard> guard);

  /// Runs until everything is over. Returns the exit code.
  int run(ClaimSettings settings);
  [[nodiscard]] bool was_granted() const { return tenure_.was_granted(); }

 private:
  Tenure::Hooks hooks();
  void tell(const RunEvent& event);
  void execute(const RunAction& action);
  void start();
  void on_signal(int number);
  void look_at_children();
  void await_end(io::CommandEnd end, MonoTime until);

  Session& session_;
  RunSettings settings_;
  std::unique_ptr<io::GroupGuard> guard_;
  io::CommandGroup command_;
  boost::asio::signal_set signals_;
  io::BootTimer remains_timer_;
  Tenure tenure_;
  std::optional<RunMachine> run_;  // set once the claim is granted
  ClaimOutcome::Grant grant_;
  std::optional<MonoTime> wake_at_;
};

}  // namespace konductor::kondctl
