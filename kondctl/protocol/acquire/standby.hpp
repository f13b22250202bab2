#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"
#include "kondctl/protocol/machine/progress.hpp"
#include "kondctl/protocol/machine/watch_tracker.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>

namespace konductor::kondctl {

/// Waits while the claim with the wished name is in use on another host. It never renews or deletes that claim: its
/// holder releases it, or the operator expires it.
class Standby {
 public:
  /// `context` must outlive this object.
  explicit Standby(ClaimContext& context);

  /// Takes the answer to a GET that shows such a claim.
  void on_claim(const nlohmann::json& claim);
  /// Takes an event of the watch.
  void follow(const MachineEvent& event);
  /// Call this when the claim is gone or has ended.
  void end();

  /// Returns when to GET the claim again. Returns nothing while the watch shows it in use, or if nothing is awaited.
  [[nodiscard]] std::optional<MonoTime> look_at() const;
  void tell_progress();
  [[nodiscard]] std::optional<MonoTime> wake_at() const { return progress_.next(); }

 private:
  [[nodiscard]] bool waits() const { return !context_.used_elsewhere.empty(); }

  ClaimContext& context_;
  WatchTracker watch_;
  Progress progress_;
};

}  // namespace konductor::kondctl
