#pragma once

#include "kondctl/acquire/joint_machine.hpp"
#include "kondctl/client/dialogue_driver.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// A Tenure of one or more claims. Drives a JointMachine.
class JointTenure {
 public:
  /// As those of a Tenure. They are only called once all claims are granted.
  struct Hooks {
    std::function<void(JointTerm term)> granted;
    std::function<void(MonoTime lost_at)> renewed;
    std::function<void(const Loss& loss)> lost;
    std::function<void(const std::string& problem)> released;
    std::function<std::optional<MonoTime>()> look;
  };

  JointTenure(Session& session, std::vector<JointNeed> needs, Hooks hooks);

  // These are those of a Tenure, for all claims.
  int run();
  void turn() { dialogue_.tell(Woken{}); }
  void signal(Signal signal) { dialogue_.tell(Signalled{signal}); }
  void release(MonoTime until, bool has_begun, bool succeeded);
  void end(int code) { code_ = code; }
  [[nodiscard]] std::string because(const std::string& sentence) const;

  [[nodiscard]] bool was_granted() const { return !granted().empty(); }
  [[nodiscard]] const std::vector<GrantedClaim>& granted() const { return machine_.granted(); }
  [[nodiscard]] const ClaimWish* awaited() const { return machine_.awaited(); }

 private:
  bool resume(const DialogueEvent& event, Now now, DialogueStep& step);

  Session& session_;
  JointMachine machine_;
  Hooks hooks_;
  Dialogue dialogue_;
  bool must_turn_ = false;  // a hook has given the machine something to do
  std::optional<int> code_;
};

}  // namespace konductor::kondctl
