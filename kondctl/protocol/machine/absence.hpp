#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Limits the wait for an object that does not exist yet: Helm creates a chart's custom resources after the workloads
/// that use them. An object that is being deleted counts as absent, because a new object with its name may follow.
class AbsenceTimer {
 public:
  static constexpr Duration max_wait = std::chrono::seconds{30};
  static constexpr Duration max_pause = std::chrono::seconds{2};  // between two polls
  enum class Kind { missing, being_deleted };

  explicit AbsenceTimer(const MachineSettings& settings) : deadline_(settings.deadline) {}

  /// Records that the API server reports the object as absent. Returns true if this starts a new absence.
  bool begin(MonoTime now, Kind kind);
  void end() { since_.reset(); }

  [[nodiscard]] bool is_absent() const { return since_.has_value(); }
  /// Returns when to give up: after `max_wait`, or at --timeout if that is earlier. Empty if the object exists.
  [[nodiscard]] std::optional<MonoTime> until() const;
  /// Returns the pause before the next poll. During a deletion it is `max_pause`, because each poll resets `delay`.
  [[nodiscard]] Duration pause(RetryDelay& delay) const;

  // Call the functions below only while is_absent() is true.
  [[nodiscard]] std::string state() const;  // "does not exist" or "is being deleted"
  /// Return the messages for the start of the wait and for its timeout. `subject` names the object.
  [[nodiscard]] std::string waiting_message(const std::string& subject) const;
  [[nodiscard]] std::string timeout_message(const std::string& subject) const;

 private:
  std::optional<MonoTime> deadline_;  // --timeout
  std::optional<MonoTime> since_;     // start of the present absence
  Kind kind_ = Kind::missing;
};

}  // namespace konductor::kondctl
