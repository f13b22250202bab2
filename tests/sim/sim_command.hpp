#pragma once

#include "kondctl/protocol/hold/run_machine.hpp"
#include "tests/sim/world.hpp"

#include <functional>
#include <memory>
#include <optional>

namespace konductor::sim {

/// What `kondctl run` makes of a claim: the very RunMachine that the program links, a command that works for a while
/// and may hear no SIGTERM, and the guard, which kills it when its time has come, or with kondctl. Destroying it is
/// kondctl's end. Must not outlive the world.
class SimCommand {
 public:
  struct Start {
    Duration work{0};
    bool deaf = false;
    int code = 0;  // with which it exits after its work
  };
  struct Hooks {
    std::function<void(kondctl::WorkEnded end)> release;
    std::function<void()> left_to_the_guard;  // although kondctl was there to end it
  };
  SimCommand(World& world, Start start, Hooks hooks);

  void tell(const kondctl::RunEvent& event);
  /// kondctl stands still for ever; its guard does not.
  void freeze() { frozen_ = true; }

  /// For how much longer it runs at most, as the guard knows it; zero: it does not run.
  [[nodiscard]] Duration runs_for() const;

 private:
  struct Life {};

  void execute(const kondctl::RunAction& action);
  void hear(int number);
  void end(int code, int signal);
  void guard(MonoTime kill_at);
  void wake_at(std::optional<MonoTime> time);
  void later(MonoTime time, std::function<void()> what);
  [[nodiscard]] MonoTime now() const { return world_.mono(Duration{0}); }

  World& world_;
  Duration work_;
  bool deaf_;
  int code_;
  Hooks hooks_;
  kondctl::RunMachine machine_;
  MonoTime kill_at_;
  std::optional<MonoTime> waking_;
  bool runs_ = false;
  bool frozen_ = false;
  bool killed_ = false;  // by kondctl
  std::shared_ptr<Life> life_ = std::make_shared<Life>();
};

}  // namespace konductor::sim
