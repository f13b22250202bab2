#pragma once

#include "kondctl/acquire/claim_machine.hpp"
#include "kondctl/acquire/hold_machine.hpp"
#include "tests/sim/sim_dialogue.hpp"

#include <functional>
#include <optional>
#include <set>
#include <string>

namespace konductor::sim {

/// One process of kondctl that acquires a claim and keeps it, over the faulty network: the very machines that the
/// program links, one after the other, as kondctl's Tenure has them. Destroying it is a crash.
class SimTenure {
 public:
  /// What becomes of it. Each may call release(), and must not destroy the process.
  struct Hooks {
    std::function<void(const kondctl::ClaimOutcome& outcome)> refused;
    std::function<void(const kondctl::ClaimOutcome::Grant& grant)> granted;
    std::function<void(MonoTime lost_at)> renewed;
    std::function<void(const kondctl::Loss& loss)> lost;
    std::function<void()> released;
  };
  struct Start {
    std::string actor;
    kondctl::ClaimWish wish;
    kondctl::ClaimSettings settings;
    SimClock clock;
  };
  SimTenure(World& world, Start start, Hooks hooks);

  void start() { dialogue_.tell(kondctl::Woken{}); }
  void interrupt() { dialogue_.tell(kondctl::Signalled{kondctl::Signal::interrupt}); }
  /// Of a grant; tried until then.
  void release(MonoTime until, bool succeeded = false);
  void on_commit(const Commit& commit) { dialogue_.on_commit(commit); }
  void jump_clock(Duration by) { dialogue_.jump_clock(by); }
  void cut_watch() { dialogue_.cut_watch(); }
  [[nodiscard]] const std::set<std::string>& allowed() const { return dialogue_.allowed(); }

 private:
  bool resume(const kondctl::DialogueEvent& event, kube::Now now, kondctl::DialogueStep& step);
  bool acquire(const kondctl::DialogueEvent& event, kube::Now now, kondctl::DialogueStep& step);
  bool hold(const kondctl::DialogueEvent& event, kube::Now now, kondctl::DialogueStep& step);

  kondctl::ClaimWish wish_;
  kondctl::DialogueSettings settings_;
  Hooks hooks_;
  kondctl::ClaimMachine claim_;
  std::optional<kondctl::HoldMachine> hold_;  // once it is granted
  bool resuming_ = false;
  bool told_ = false;  // the machine has something new to do
  SimDialogue dialogue_;
};

}  // namespace konductor::sim
