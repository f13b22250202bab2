#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kondctl/protocol/wait/evaluation_machine.hpp"

#include <set>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// A wait for conditions that are given by flags: its machine, and what the user is told before and after it.
class Evaluation {
 public:
  /// The session must outlive it.
  Evaluation(Session& session, std::span<const core::KindDeclaration> kinds);
  Evaluation(const Evaluation&) = delete;
  Evaluation& operator=(const Evaluation&) = delete;
  ~Evaluation() = default;

  [[nodiscard]] EvaluationMachine& machine() { return machine_; }
  /// Returns whether a condition has a type that may be a kind whose plugin is missing.
  [[nodiscard]] bool has_unknown_types() const { return !unknown_types_.empty(); }
  /// Only the host can name the plugin that a wait lacks.
  void warn_of(const MissingKinds& missing);
  /// Prints all but the result.
  void report(const WaitOutcome& outcome);

 private:
  Session& session_;
  std::vector<core::KindDeclaration> kinds_;  // machine_ refers to them
  std::set<std::string> unknown_types_;
  EvaluationMachine machine_;
};

}  // namespace konductor::kondctl
