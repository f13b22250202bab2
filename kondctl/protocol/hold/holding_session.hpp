#pragma once

#include "kondctl/protocol/hold/closing_watch.hpp"
#include "kondctl/protocol/hold/multi_claim_machine.hpp"
#include "kondctl/protocol/hold/stop_machine.hpp"

#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl {

struct HoldingSessionStep : MultiClaimStep {
  std::vector<HoldNotice> notices = {};
  std::optional<std::string> closed = {};  // see ClosingStep; the claims stay held
};

/// Manages the claims of one piece of work, from the first API request to the release. It connects MultiClaimMachine,
/// which holds the claims, to StopMachine, which says when the work must stop. Every verb that acquires runs it.
class HoldingSession {
 public:
  HoldingSession(std::vector<RequiredClaim> required, StopSettings settings, MonoTime started)
      : claims_(std::move(required), started), settings_(settings) {}

  [[nodiscard]] HoldingSessionStep resume(const MachineEvent& event, Now now);
  void release(WorkEnded end) { end_ = end; }  // takes effect in the next resume()
  [[nodiscard]] const MultiClaimMachine& claims() const { return claims_; }

 private:
  void follow_closing(const MachineEvent& event, Now now, HoldingSessionStep& step);

  MultiClaimMachine claims_;
  StopSettings settings_;
  std::optional<StopMachine> stop_;      // set once all claims are granted
  std::optional<ClosingWatch> closing_;  // likewise, and only with StopSettings::stops_at_closing
  std::optional<WorkEnded> end_;         // set by release()
  bool names_renewal_error_ = false;     // the last loss already includes the renewal error in its message
};

}  // namespace konductor::kondctl
