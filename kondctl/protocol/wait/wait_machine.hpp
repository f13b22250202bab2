#pragma once

#include "core/model/wait_verdict.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <memory>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// What the user wants from a WaitMachine: the primitive to wait for, and optionally a claim that joins it first.
struct WaitRequest {
  const core::KindDeclaration* kind = nullptr;  // must outlive this request
  kube::NamespacedName primitive;
  core::Round round;                     // which use of a reusable primitive; absent if it has no rounds
  std::string round_flag;                // the flag that names a round: "--round"
  std::optional<ClaimRequest> join;      // the claim to create first; it is never withdrawn
  bool wait = true;                      // false: only create the claim
  ExitCode failure = ExitCode::refused;  // exit code if the primitive has failed
  std::string advice;                    // appended to the message if the primitive does not exist
  bool awaits_warning = false;           // at the end, give the operator a moment to warn about a new claim
};

/// Only for MachineSettings::tries_once. No status says that a new claim is counted, so after the operator's first
/// reaction the primitive gets this much time to open because of that claim.
inline constexpr Duration time_to_open = std::chrono::milliseconds{500};

/// Names the primitive in messages, such as "widget team/q".
[[nodiscard]] std::string subject_of(const WaitRequest& request);

struct WaitOutcome {
  ExitCode code = ExitCode::failed;
  std::string message;  // for the user; empty on success
  struct Joined {
    std::string uid;
    bool adopted = false;  // an earlier process of this participant had created it
    std::string claim;     // the claim's name, which may differ from the requested one
  };
  std::optional<Joined> joined;  // absent: no claim has joined
  bool served = false;           // the primitive has let its waiters pass
  std::string phase;             // phase of the primitive when it was last seen
  std::string phase_message;     // message of the condition that explains this phase
  ErrorCause cause = {};         // the cause of the failure in `message`
};

struct WaitStep : MachineStep {
  std::optional<WaitOutcome> finish;  // set once, when the machine has ended
};

/// The state machine for waits that hold nothing. To join is to create a claim that is never granted or withdrawn: the
/// primitive only counts it as a participant. The steps:
/// 1. Read the primitive, and wait for it to exist.  2. Join it, if request.join is set.
/// 3. With request.wait, watch it until it lets its waiters pass ("served") or has failed.
class WaitMachine {
 public:
  using Outcome = WaitOutcome;

  WaitMachine(WaitRequest request, const MachineSettings& settings, MonoTime started);
  ~WaitMachine();
  WaitMachine(WaitMachine&&) noexcept;
  WaitMachine& operator=(WaitMachine&&) noexcept;

  [[nodiscard]] WaitStep resume(const MachineEvent& event, Now now);

 private:
  class Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace konductor::kondctl
