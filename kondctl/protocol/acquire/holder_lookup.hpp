#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Finds out who keeps a claim from its grant, and stores that in ClaimContext::occupancy. The primitive that was read
/// at the start usually says it. Otherwise it takes one request, which is not repeated. Only messages depend on it.
class HolderLookup {
 public:
  /// Begins the lookup for a claim that waits or is denied.
  void seek(ClaimContext& context, const core::Claim& claim);
  [[nodiscard]] bool has_begun_for(const core::Claim& claim) const { return reason_ == claim.status.reason; }
  /// Takes the event if it answers the lookup's request.
  void take(const ResponseReceived& event, ClaimContext& context, const core::Claim& claim);
  void send_due(ClaimContext& context);

  /// Returns whether a message has to wait: an answer is missing, or nothing shows yet that the claim really waits.
  [[nodiscard]] bool is_pending(MonoTime now) const { return now < pending_until_; }
  [[nodiscard]] std::optional<MonoTime> wake_at(MonoTime now) const;

 private:
  RequestSlot slot_;
  std::optional<std::string> reason_;  // of the claim, when the lookup began
  std::string identity_;               // only holders with this identity count; empty: all do
  MonoTime pending_until_;
};

}  // namespace konductor::kondctl
