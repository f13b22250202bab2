#pragma once

#include "core/drivers/observed_watches.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/wait/evaluation_machine.hpp"
#include "kube/os/clock.hpp"

#include <optional>

namespace konductor::kondctl {

/// Drives an EvaluationMachine: keeps the watches that it wants, and tells it what they show.
class EvaluationRun {
 public:
  /// Session and machine must outlive it.
  EvaluationRun(Session& session, EvaluationMachine& machine);

  /// Runs until the machine finishes. Call this once. The session cannot be used after that.
  WaitOutcome run();

 private:
  void tell(const EvaluationEvent& event);
  void wake_at(std::optional<MonoTime> time);

  Session& session_;
  EvaluationMachine& machine_;
  kube::BootTimer timer_;
  core::ObservedWatches watches_;
  std::optional<WaitOutcome> outcome_;
};

}  // namespace konductor::kondctl
