#pragma once

#include "core/model/wait_verdict.hpp"
#include "kondctl/protocol/create/claim_codec.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"

#include <memory>
#include <optional>
#include <string>

namespace konductor::kondctl {

/// The primitive that a WaitMachine waits for, and the claim that it creates before.
struct WaitRequest {
  const core::KindDeclaration* kind = nullptr;  // must outlive the wish
  kube::NamespacedName primitive;
  core::Round round;
  std::string round_flag;                // the flag that names a round: "--round"
  std::optional<ClaimRequest> join;      // create this claim first; it stays
  bool wait = true;                      // false: only create the claim
  ExitCode failure = ExitCode::refused;  // exit code if the primitive has failed
  std::string advice;                    // what the user may have meant if there is no such primitive
  bool awaits_warning = false;           // at the end, give the operator a moment to warn about a new claim
};

/// Names the primitive for people, such as "widget team/q".
[[nodiscard]] std::string subject_of(const WaitRequest& request);

/// The result of a WaitMachine.
struct WaitOutcome {
  ExitCode code = ExitCode::failed;
  std::string message;  // for people; empty if all went well
  struct Joined {
    std::string uid;
    bool adopted = false;  // an earlier process of this participant had created it
    std::string claim;     // its name, which is not always the wished one
  };
  std::optional<Joined> joined;  // absent: no claim has joined
  bool served = false;
  std::string phase;          // phase of the primitive when it was last seen
  std::string phase_message;  // message of the condition that explains this phase
  ErrorCause cause = {};      // goes with `message`
};

struct WaitStep : MachineStep {
  std::optional<WaitOutcome> finish;  // set once, when the machine has ended
};

/// Creates a claim that is only counted, waits until the status of a primitive says that the wait is over, or does
/// both. If the claim exists already, the machine uses it. It never withdraws a claim that has joined.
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
