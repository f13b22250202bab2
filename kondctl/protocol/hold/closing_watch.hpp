#pragma once

#include "core/model/closing.hpp"
#include "kondctl/protocol/hold/granted_claims.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

struct ClosingStep : MachineStep {
  std::optional<std::string> closed;  // set once: why the work must stop
};

/// The state machine of `run --on-close stop`, which follows the primitives that can close while the work runs. It
/// begins with the times that came with the grants, and keeps the last known times while the API server is unreachable.
/// It lists each primitive by its name and then watches it, or polls it if the user may not do that.
class ClosingWatch {
 public:
  /// The machine shares a driver with the claims: its ids follow `settings.ids_after`, and its lanes follow theirs.
  ClosingWatch(std::span<const GrantedClaim> claims, const MachineSettings& settings, MonoTime now);

  /// `may_watch` is false if the driver's step already starts another watch.
  [[nodiscard]] ClosingStep resume(const MachineEvent& event, Now now, bool may_watch);

 private:
  struct Followed {
    ClaimRequest request;
    std::size_t lane = 0;
    core::Closing closing;
    WatchTracker watch;
    RequestSlot slot = {};
    std::string version = {};  // of the last list, until a watch continues from it
  };

  void on_event(Followed& one, const MachineEvent& event);
  void on_response(Followed& one, Operation op, const ResponseReceived& event);
  void send_due(Followed& one, bool may_watch);

  MachineState<ClosingStep, MachineSettings> state_;
  std::vector<Followed> followed_;
  bool has_noted_error_ = false;
};

}  // namespace konductor::kondctl
