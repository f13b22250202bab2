#pragma once

#include "kondctl/holding/claim_call.hpp"
#include "kondctl/os/file.hpp"
#include "kube/http/probe_server.hpp"

#include <functional>
#include <string_view>

namespace konductor::kondctl {

/// The call of `hold`: holds claims for other processes until a signal comes. The --ready-file and the HTTP probe
/// /readyz tell these processes whether the claims are held.
class SidecarCall : public ClaimCall {
 public:
  using OnGrant = std::function<void(std::span<const GrantedClaim> claims)>;
  SidecarCall(Session& session, ClaimPlan plan, OnGrant on_grant);

  /// Removes a ready file that an earlier process has left, and begins to listen for probes.
  Result<void> open();
  void on_signal(int number) override;

 private:
  enum class State { waiting, held, expiring, revoking, lost, releasing };

  void on_notice(const HoldNotice& notice) override;
  std::optional<MonoTime> on_time(MonoTime now) override;
  [[nodiscard]] ExitCode exit_code() const override { return failure_.value_or(ClaimCall::exit_code()); }
  void set_state(State state);
  [[nodiscard]] bool is_held() const { return state_ == State::held || state_ == State::expiring; }
  [[nodiscard]] kube::ProbeResponse probe_response(std::string_view path) const;

  const HoldingOptions& options_;
  OnGrant on_grant_;
  std::unique_ptr<kube::ProbeServer> probe_;
  MarkerFile ready_file_;  // used only if the options name a file
  State state_ = State::waiting;
  std::optional<MonoTime> release_at_;  // after a loss, the other processes have until then to stop
  std::optional<ExitCode> failure_;     // the ready file could not be written
};

}  // namespace konductor::kondctl
