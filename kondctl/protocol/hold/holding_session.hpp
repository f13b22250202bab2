#pragma once

#include "kondctl/protocol/hold/multi_claim_machine.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"

#include <optional>
#include <utility>
#include <vector>

namespace konductor::kondctl {

struct HoldingSessionStep : MultiClaimStep {
  std::vector<HoldNotice> notices = {};
};

/// The claims of one piece of work, from the first request to the release. Every verb that gets a claim runs this
/// machine, and so does the simulation.
class HoldingSession {
 public:
  HoldingSession(std::vector<RequiredClaim> needs, StopSettings settings, MonoTime started)
      : claims_(std::move(needs), started), settings_(settings) {}

  [[nodiscard]] HoldingSessionStep resume(const MachineEvent& event, Now now);
  /// Releases the granted claims in the next resume().
  void release(WorkEnded end) { end_ = end; }
  [[nodiscard]] const MultiClaimMachine& claims() const { return claims_; }

 private:
  MultiClaimMachine claims_;
  StopSettings settings_;
  std::optional<StopMachine> stop_;  // set once all claims are granted
  std::optional<WorkEnded> end_;
  bool names_renewal_error_ = false;  // of the loss that the notices now repeat
};

}  // namespace konductor::kondctl
