#pragma once

#include "kondctl/acquire/joint_machine.hpp"
#include "kondctl/client/console.hpp"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// A Tenure of one or more claims, for a driver that calls resume().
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

  JointTenure(Console& console, std::vector<JointNeed> needs, MonoTime started, Hooks hooks);

  /// Returns false after end(), or when it is certain that there will be no grant.
  bool resume(const DialogueEvent& event, Now now, DialogueStep& step);
  [[nodiscard]] int code() const { return code_.value_or(static_cast<int>(ExitCode::failed)); }

  // These are those of a Tenure, for all claims.
  void release(MonoTime until, bool has_begun, bool succeeded);
  void end(int code) { code_ = code; }
  [[nodiscard]] std::string because(const std::string& sentence) const;

  [[nodiscard]] bool was_granted() const { return !granted().empty(); }
  [[nodiscard]] const std::vector<GrantedClaim>& granted() const { return machine_.granted(); }
  [[nodiscard]] const ClaimWish* awaited() const { return machine_.awaited(); }

 private:
  Console& console_;
  JointMachine machine_;
  Hooks hooks_;
  bool must_turn_ = false;  // a hook has given the machine something to do
  std::optional<int> code_;
};

}  // namespace konductor::kondctl
