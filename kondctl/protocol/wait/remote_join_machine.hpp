#pragma once

#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Joins a primitive in another namespace. The user may have no right there, so the machine reads only the claim. It
/// ends when the operator counts the claim, or refuses it. With wish.wait it ends when the claim says how the primitive
/// has decided. It never withdraws the claim.
class RemoteJoinMachine {
 public:
  using Outcome = WaitOutcome;

  /// wish.join must be set.
  RemoteJoinMachine(WaitRequest request, const MachineSettings& settings, MonoTime started);

  [[nodiscard]] WaitStep resume(const MachineEvent& event, Now now);

 private:
  void on_response(const ResponseReceived& event);
  void on_claim(Operation asked, const Result<nlohmann::json>& answer);
  void on_look(const Result<nlohmann::json>& answer);
  void observe(const ClaimSnapshot& view, const std::string& unresolved);
  void await(const ClaimSnapshot& view);
  void follow();

  [[nodiscard]] std::optional<MonoTime> until() const;
  void give_up();
  kube::Request compose_request(Operation op);

  void fail(const Error& error);
  void finish(ExitCode code, std::string message, ErrorCause cause = {});
  [[nodiscard]] std::string what_stays_now() const;

  WaitRequest request_;
  MachineState<WaitStep, MachineSettings> state_;
  RequestSlot slot_;
  ClaimCreator establishing_;
  Duration pause_;       // before the next look at the claim
  WatchTracker turn_;    // the watch of the claim, while the primitive has not decided
  std::string version_;  // resourceVersion of the claim from which a watch can begin; empty: look first
  bool counts_ = false;  // the machine waits for the primitive's decision
  std::string problem_;  // why the last request failed; empty if it succeeded
  std::string warned_;   // the last warning about the claim
  WaitOutcome outcome_;
  bool finished_ = false;
};

}  // namespace konductor::kondctl
