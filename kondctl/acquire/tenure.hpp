#pragma once

#include "kondctl/acquire/joint_machine.hpp"
#include "kondctl/acquire/stop_machine.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {

struct TenureStep : JointStep {
  std::vector<Notice> notices = {};
};

/// The claims of one piece of work, from the first request to the release. Every verb that gets a claim runs this
/// machine, and so does the simulation.
class Tenure {
 public:
  Tenure(std::vector<JointNeed> needs, StopSettings settings, MonoTime started)
      : claims_(std::move(needs), started), settings_(settings) {}

  [[nodiscard]] TenureStep resume(const DialogueEvent& event, Now now);
  /// Releases the granted claims in the next resume().
  void release(WorkEnded end) { end_ = end; }
  [[nodiscard]] const JointMachine& claims() const { return claims_; }

 private:
  JointMachine claims_;
  StopSettings settings_;
  std::optional<StopMachine> stop_;  // set once all claims are granted
  std::optional<WorkEnded> end_;
  bool names_renewal_error_ = false;  // of the loss that the notices now repeat
};

}  // namespace konductor::kondctl
