#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kube/values/error.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Tracks a series of failed API requests that kondctl retries. The user gets one message, after `report_after`.
class OutageTracker {
 public:
  static constexpr Duration report_after = std::chrono::seconds{3};

  /// Records a failed request. The outage counts from the first failure since end().
  void begin(MonoTime now, Error error);
  void end();
  [[nodiscard]] const std::optional<Error>& error() const { return error_; }  // the last failure, during an outage
  [[nodiscard]] ErrorCause cause() const { return error_ ? error_->cause : ErrorCause{}; }

  /// Returns the message for the user if it is due, and marks it as reported.
  [[nodiscard]] std::optional<std::string> take_due(MonoTime now);
  /// Returns when that message is due. Returns nothing if there is no outage, or if it was reported.
  [[nodiscard]] std::optional<MonoTime> next() const;

 private:
  std::optional<Error> error_;
  MonoTime since_{};  // the first failure; only valid with `error_`
  bool is_reported_ = false;
};

/// Returns whether a failed list or watch should not be retried. `was_read` means that it has succeeded before. Then it
/// is always retried, because an API server that is starting may refuse requests for a moment.
[[nodiscard]] bool is_permanent_failure(Errc code, bool was_read);

}  // namespace konductor::kondctl
