#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kondctl/protocol/wait/evaluation_machine.hpp"

#include <set>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// A wait for conditions that flags describe, as in `wait --for job/load`, without a stored primitive. It owns the
/// state machine, and prints the warnings and errors around it. The command and `kondctl serve` both use it.
class ConditionWait {
 public:
  /// The session must outlive it.
  ConditionWait(Session& session, std::span<const core::KindDeclaration> kinds);
  ConditionWait(const ConditionWait&) = delete;
  ConditionWait& operator=(const ConditionWait&) = delete;
  ~ConditionWait() = default;

  [[nodiscard]] EvaluationMachine& machine() { return machine_; }
  /// Returns whether a condition has a type that may be a kind whose plugin is missing.
  [[nodiscard]] bool has_unknown_types() const { return !unknown_types_.empty(); }
  /// Warns of each condition on a kind whose plugin this kondctl lacks.
  void warn_of_missing_plugins(const MissingKinds& missing);
  /// Prints the outcome's error and warnings. The caller prints the result.
  void report(const WaitOutcome& outcome);

 private:
  Session& session_;
  std::vector<core::KindDeclaration> kinds_;  // machine_ refers to them
  std::set<std::string> unknown_types_;
  EvaluationMachine machine_;
};

}  // namespace konductor::kondctl
