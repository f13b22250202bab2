#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Lists the claims of a primitive periodically, only to tell the user the queue position of the waiting claim.
class PositionLookup {
 public:
  /// Lists the claims now, unless a list is planned or in flight.
  void start(MonoTime now);
  void clear();

  /// Returns false if the response belongs to another request. `uid` is the UID of the waiting claim.
  bool on_response(const ResponseReceived& event, ClaimContext& context, const std::string& uid);
  void send_due(ClaimContext& context);
  [[nodiscard]] std::optional<MonoTime> due() const { return slot_.due(); }
  /// Describes the queue position. Empty if it is unknown.
  [[nodiscard]] const std::string& message() const { return message_; }

 private:
  RequestSlot slot_;
  std::string message_;
};

}  // namespace konductor::kondctl
