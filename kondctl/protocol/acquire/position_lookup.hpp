#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Lists the claims of a primitive from time to time, to tell the user the place of the waiting claim. Nothing else
/// depends on it.
class PlaceInLine {
 public:
  /// Lists the claims now, unless a list is planned or in flight.
  void seek(MonoTime now);
  void clear();

  /// Takes the event if it answers a list. Returns whether it does. `uid` is that of the waiting claim.
  bool take(const ResponseReceived& event, ClaimContext& context, const std::string& uid);
  void send_due(ClaimContext& context);
  [[nodiscard]] std::optional<MonoTime> due() const { return slot_.due(); }
  /// Returns the place in line, for people. Empty if it is unknown.
  [[nodiscard]] const std::string& words() const { return words_; }

 private:
  RequestSlot slot_;
  std::string words_;
};

}  // namespace konductor::kondctl
