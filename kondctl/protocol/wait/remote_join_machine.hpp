#pragma once

#include "kondctl/protocol/machine/machine_state.hpp"
#include "kondctl/protocol/machine/outage.hpp"
#include "kondctl/protocol/wait/join_stage.hpp"
#include "kondctl/protocol/wait/wait_machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace konductor::kondctl {

/// The state machine that joins a primitive in another namespace. The user may have no permissions there, so it reads
/// only the claim. It ends when the operator counts or refuses the claim. With request.wait it continues until the
/// primitive has opened or failed.
class RemoteJoinMachine {
 public:
  using Outcome = WaitOutcome;

  /// request.join must be set.
  RemoteJoinMachine(WaitRequest request, const MachineSettings& settings, MonoTime started);

  [[nodiscard]] WaitStep resume(const MachineEvent& event, Now now);

 private:
  void on_response(const ResponseReceived& event);
  void on_claim(Operation op, const Result<nlohmann::json>& response);
  void on_poll(const Result<nlohmann::json>& response);
  void observe(const ClaimSnapshot& view, const std::optional<std::string>& unresolved);
  void await_verdict(const ClaimSnapshot& view);
  void watch_or_poll();

  [[nodiscard]] bool tries_once() const { return request_.wait && state_.settings.tries_once; }
  [[nodiscard]] std::optional<MonoTime> deadline() const;
  void give_up();
  [[nodiscard]] std::string explain_delay() const;
  void finish(WaitEnd end);

  WaitRequest request_;
  MachineState<WaitStep, MachineSettings> state_;
  RequestSlot slot_;
  JoinStage join_;
  OutageTracker outage_;
  Duration pause_;           // before the next GET of the claim
  WatchTracker watch_;       // the watch of the claim, while the primitive has not decided
  std::string version_;      // the claim's resourceVersion to watch from; empty: GET first
  bool is_counted_ = false;  // the primitive counts the claim, but has not opened or failed yet
  MonoTime counted_at_;      // when is_counted_ became true
  std::string warned_;       // the last warning about the claim
  WaitOutcome outcome_;
  bool finished_ = false;
};

}  // namespace konductor::kondctl
