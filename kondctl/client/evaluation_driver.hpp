#pragma once

#include "core/drivers/observed_watches.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/protocol/wait/evaluation_machine.hpp"
#include "kube/os/clock.hpp"

#include <functional>
#include <optional>

namespace konductor::kondctl {

/// Does the I/O of an EvaluationMachine, which waits for conditions on objects: runs its watches and its timer.
class EvaluationDriver {
 public:
  /// The session and the machine must outlive the driver.
  EvaluationDriver(Session& session, EvaluationMachine& machine);

  /// Runs until the machine finishes. Call this once. The session cannot be used after that.
  WaitOutcome run();
  /// Starts the machine on an event loop that the caller runs. `finished` must not destroy this object.
  void start(std::function<void(const WaitOutcome& outcome)> finished);
  void signal(Signal signal) { dispatch(Signalled{signal}); }
  /// Returns whether the machine has finished, and nothing on the event loop refers to this object any more.
  [[nodiscard]] bool is_over() const { return has_stopped_ && watches_.is_idle(); }

 private:
  void dispatch(const EvaluationEvent& event);
  void wake_at(std::optional<MonoTime> time);

  Session& session_;
  EvaluationMachine& machine_;
  kube::BootTimer timer_;
  core::ObservedWatches watches_;
  std::function<void(const WaitOutcome& outcome)> finished_;
  std::optional<WaitOutcome> outcome_;
  bool has_stopped_ = false;
};

}  // namespace konductor::kondctl
