#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/retry_delay.hpp"

#include <optional>
#include <string>

namespace konductor::kondctl {

/// Tells how long kondctl waits for an object that does not exist yet. Helm creates a chart's custom resources after
/// the workloads that use them. An object that is being deleted counts as absent, because a new one with its name may
/// follow.
class Absence {
 public:
  static constexpr Duration longest = std::chrono::seconds{30};
  /// The longest pause between two looks at the API server.
  static constexpr Duration longest_pause = std::chrono::seconds{2};
  enum class Kind { missing, being_deleted };

  explicit Absence(const MachineSettings& settings) : deadline_(settings.deadline) {}

  /// Call this when the API server has said at `now` that the object is absent. Returns true the first time in a row.
  bool begin(MonoTime now, Kind kind);
  void end() { since_.reset(); }

  [[nodiscard]] bool lasts() const { return since_.has_value(); }
  /// Returns when kondctl gives up waiting for the object: after `longest`, but at --timeout at the latest. Returns
  /// nothing if the object exists.
  [[nodiscard]] std::optional<MonoTime> until() const;
  /// Returns the pause before the next look. While the object is being deleted it is always `longest_pause`. Each look
  /// succeeds then, which would reset `delay`.
  [[nodiscard]] Duration pause(RetryDelay& delay) const;

  // Call the functions below only while lasts() is true.
  /// Returns "does not exist" or "is being deleted".
  [[nodiscard]] std::string state() const;
  /// Returns the message that kondctl starts to wait for `subject`.
  [[nodiscard]] std::string announcement(const std::string& subject) const;
  /// Returns the message that kondctl has stopped waiting for `subject`.
  [[nodiscard]] std::string sentence(const std::string& subject) const;

 private:
  std::optional<MonoTime> deadline_;
  std::optional<MonoTime> since_;
  Kind kind_ = Kind::missing;
};

}  // namespace konductor::kondctl
