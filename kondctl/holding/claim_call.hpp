#pragma once

#include "kondctl/client/call.hpp"
#include "kondctl/protocol/hold/holding_session.hpp"

#include <optional>
#include <vector>

namespace konductor::kondctl {

/// The claims that a command must get, and how its work is stopped if they are lost.
struct ClaimPlan {
  std::vector<RequiredClaim> claims;  // in the global order that prevents deadlocks
  StopSettings stop;
  MonoTime started;  // kondctl's own timeouts count from here

  /// Returns whether this runs inside another `run`, whose claims stay held. The wait may then be part of a deadlock.
  [[nodiscard]] bool is_nested() const { return !claims.front().request.enclosing.empty(); }
};

/// Acquires, renews and releases a command's claims with a HoldingSession. A subclass adds the work under them.
class ClaimCall : public Call {
 public:
  ClaimCall(Session& session, ClaimPlan plan);

  /// Returns the claim that waits at the moment, or null.
  [[nodiscard]] const ClaimRequest* awaited() const { return holding_ ? claims().awaited() : nullptr; }
  [[nodiscard]] bool was_granted() const { return holding_ && !claims().granted().empty(); }
  /// Returns the claims in the order of the command line, once all are granted.
  [[nodiscard]] std::vector<GrantedClaim> granted() const;

 protected:
  void begin() override;
  /// Called with each step of each claim, up to its grant or refusal.
  virtual void on_acquire_step(const ClaimStep& /*step*/) {}
  /// Called when the claims are granted, renewed, about to expire, or lost.
  virtual void on_notice(const HoldNotice& notice) = 0;
  /// Called once with StopSettings::stops_at_closing. It precedes the first notice if the work must not even start.
  virtual void on_closing(const std::string& /*why*/) {}
  /// Called after each event. Returns when to call it again at the latest.
  virtual std::optional<MonoTime> on_time(MonoTime /*now*/) { return std::nullopt; }

  /// Releases the claims, and then ends the call with exit_code().
  void release(WorkEnded work);
  [[nodiscard]] virtual ExitCode exit_code() const { return is_lost_ ? ExitCode::lost : ExitCode::done; }
  [[nodiscard]] bool is_lost() const { return is_lost_; }
  [[nodiscard]] const MultiClaimMachine& claims() const { return holding_->claims(); }

 private:
  MachineStep resume(const MachineEvent& event, Now now) final;
  boost::asio::awaitable<void> acquire_unless_reentrant();
  void start_acquiring();
  void inspect(ClaimStep& step, const std::string& ns, Keeper keeper);
  void end_without_grant(ExitCode code);

  ClaimPlan plan_;  // its claims move into holding_
  std::optional<HoldingSession> holding_;
  bool is_lost_ = false;
};

}  // namespace konductor::kondctl
