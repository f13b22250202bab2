#pragma once

#include "kondctl/acquire/claim_machine.hpp"
#include "kondctl/acquire/hold_machine.hpp"
#include "kondctl/client/dialogue_driver.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/holding/claim_lock.hpp"

#include <functional>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// Gets a claim, holds it and releases it, for this process alone. Drives the machines that decide how.
class Tenure {
 public:
  /// The callbacks of a Tenure. They may call release() and end(), but nothing else of it.
  struct Hooks {
    std::function<void(const ClaimOutcome::Grant& grant)> granted;
    std::function<void(MonoTime lost_at)> renewed;
    std::function<void(const Loss& loss)> lost;
    std::function<void(const std::string& problem)> released;
    // Called at each turn while the claim is held; returns when to call again.
    std::function<std::optional<MonoTime>()> look;
    // Sees each step up to the grant or the refusal; may be empty.
    std::function<void(const ClaimStep& step)> asking = {};
  };

  Tenure(Session& session, ClaimWish wish, Hooks hooks);

  /// Runs until end(), or until it is certain that there will be no grant. Returns the exit code.
  int run(ClaimSettings settings);
  /// Calls Hooks::look at once. Do not call this in a hook.
  void turn() { dialogue_.tell(Woken{}); }
  /// Passes a signal on to the wait for the grant. Do not call this in a hook.
  void signal(Signal signal) { dialogue_.tell(Signalled{signal}); }
  /// Releases the claim, and tries until the given time. Hooks::released says when that is over.
  void release(MonoTime until, bool succeeded = false);
  void end(int code) { code_ = code; }

  [[nodiscard]] bool was_granted() const { return hold_.has_value(); }
  [[nodiscard]] const ClaimWish& wish() const { return wish_; }
  /// Returns why the claim cannot be renewed, to append to `sentence`. Empty if the sentence already says it, or if no
  /// renewal has failed.
  [[nodiscard]] std::string because(const std::string& sentence) const;

 private:
  bool resume(const DialogueEvent& event, Now now, DialogueStep& step);
  bool acquire(const DialogueEvent& event, Now now, DialogueStep& step);
  bool hold(const DialogueEvent& event, Now now, DialogueStep& step);
  void report(const HoldStep& step);

  Session& session_;
  ClaimWish wish_;
  Hooks hooks_;
  std::optional<ClaimOutcome> reentry_;  // found before the owner puts its own handlers on the event loop
  ClaimLock lock_;
  DialogueSettings settings_;
  Dialogue dialogue_;
  std::optional<ClaimMachine> claim_;  // until the claim is granted
  std::optional<HoldMachine> hold_;    // after the grant
  bool told_ = false;                  // release() gave the machine something to do
  std::optional<int> code_;
};

}  // namespace konductor::kondctl
