#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"
#include "kondctl/protocol/machine/progress.hpp"
#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace konductor::kondctl {

/// The stage of ClaimMachine that waits while another host uses the claim with the requested name. It never renews or
/// deletes that claim: its holder releases it, or the operator expires it.
class Standby {
 public:
  explicit Standby(ClaimContext& context);  // `context` must outlive this object

  /// Starts or continues the wait, after a GET has returned such a claim.
  void on_claim(const nlohmann::json& claim);
  void on_watch_event(const MachineEvent& event);
  void end();  // call this when the claim is gone or has ended

  /// Returns when to GET the claim again. Empty while the watch runs, and if this stage is not active.
  [[nodiscard]] std::optional<MonoTime> poll_at() const;
  void report_progress();
  [[nodiscard]] std::optional<MonoTime> wake_at() const { return progress_.next(); }

 private:
  [[nodiscard]] bool waits() const { return !context_.other_host_message.empty(); }

  ClaimContext& context_;
  WatchTracker watch_;
  ProgressReporter progress_;
};

}  // namespace konductor::kondctl
