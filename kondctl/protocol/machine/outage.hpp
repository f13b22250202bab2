#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kube/values/error.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// A time during which the API server does not answer, or answers with failures. kondctl tries again. It tells the user
/// once, after an outage has lasted for a while.
class Outage {
 public:
  /// The user is not told of shorter outages.
  static constexpr Duration worth_a_word = std::chrono::seconds{3};

  /// Call this when a request failed at `now`. The outage lasts since the first failure in a row.
  void begin(MonoTime now, std::string why);
  void end();
  /// Returns why the last request failed, for people. Empty if there is no outage.
  [[nodiscard]] const std::string& why() const { return why_; }

  /// Returns the message to the user if it is due now, and counts it as said.
  [[nodiscard]] std::optional<std::string> take_due(MonoTime now);
  /// Returns when the message to the user is due, if the outage lasts.
  [[nodiscard]] std::optional<MonoTime> next() const;

 private:
  std::optional<MonoTime> since_;
  std::string why_;
  bool said_ = false;
};

/// Returns whether a list or watch that has failed with `code` is not worth another attempt. A server that starts may
/// refuse requests for a moment, so one that `was_read` before always is.
[[nodiscard]] bool is_permanent_failure(Errc code, bool was_read);

}  // namespace konductor::kondctl
