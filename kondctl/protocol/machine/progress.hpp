#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"

#include <optional>
#include <string>
#include <utility>

namespace konductor::kondctl {

/// Rate-limits the messages that say why kondctl waits. A message is due at once if both its reason and its text are
/// new. Otherwise it is due MachineSettings::progress_every after the previous message.
class ProgressReporter {
 public:
  ProgressReporter(const MachineSettings& settings, MonoTime started)
      : every_(settings.progress_every), repeats_(settings.repeats_progress), started_(started) {}

  /// Sets the current reason and message. Repeated calls are harmless.
  void set(std::string reason, std::string message) {
    reason_ = std::move(reason);
    message_ = std::move(message);
  }
  void clear() { message_.clear(); }

  /// Returns the message if it is due now, and marks it as printed.
  [[nodiscard]] std::optional<std::string> take_due(MonoTime now);
  /// Returns when the next message is due, unless the reason changes before that.
  [[nodiscard]] std::optional<MonoTime> next() const;

 private:
  Duration every_;
  bool repeats_;
  MonoTime started_;
  std::string reason_, message_;          // from the last set()
  std::string printed_reason_, printed_;  // the same, when a message was last printed
  std::optional<MonoTime> printed_at_;
};

}  // namespace konductor::kondctl
