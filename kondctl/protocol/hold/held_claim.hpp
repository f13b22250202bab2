#pragma once

#include "kondctl/protocol/acquire/claim_machine.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// A granted claim that this process holds.
struct HeldClaim {
  const core::KindDeclaration* kind = nullptr;  // must outlive the machine
  kube::NamespacedName primitive;
  kube::NamespacedName claim;
  bool of_pod = false;  // the claim ends with its Pod
  ClaimOutcome::Grant grant;
};

/// The claim is lost, or will be soon.
struct ClaimLoss {
  std::string why;          // for the user
  MonoTime stop_by;         // everything that relies on the claim must have stopped by then
  bool is_over = false;     // the claim has ended, so there is nothing to release
  bool is_planned = false;  // the claim is revoked but still held: a handover or a preemption
  ErrorCause cause = {};
  bool names_renewal_error = false;  // `why` already includes the last renewal error
};

struct HoldStep : MachineStep {
  std::optional<MonoTime> lost_at;  // set if a renewal succeeded: the claim is held until then
  std::optional<ClaimLoss> loss;    // set at most once; the machine then renews nothing more
  bool finished = false;            // the attempt to release the claim is over
  std::string problem;              // why the claim may be left behind; empty: it was released
};

using HoldState = MachineState<HoldStep, MachineSettings>;

/// Returns the loss that `seen` reveals, or nothing if the claim is still held. `lost_at` is when its TTL runs out.
[[nodiscard]] std::optional<ClaimLoss> loss_shown_by(const ClaimSnapshot& seen, const HeldClaim& held, MonoTime now,
                                                     MonoTime lost_at);

}  // namespace konductor::kondctl
