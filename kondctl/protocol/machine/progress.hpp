#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"

#include <optional>
#include <string>
#include <utility>

namespace konductor::kondctl {

/// Decides when to tell the user why kondctl waits. The user hears of a new reason at once. Messages with the same
/// reason, and the same message for another reason, come at most once per MachineSettings::progress_every.
class Progress {
 public:
  Progress(const MachineSettings& settings, MonoTime started)
      : every_(settings.progress_every), again_(settings.progress_again), started_(started) {}

  /// Sets the reason of the wait and the message about it. Call this as often as you like.
  void about(std::string reason, std::string words) {
    reason_ = std::move(reason);
    words_ = std::move(words);
  }
  /// Call this when kondctl does not wait.
  void nothing() { words_.clear(); }

  /// Returns the message if it is due now, and counts it as said.
  [[nodiscard]] std::optional<std::string> take_due(MonoTime now);
  /// Returns when the next message is due, unless the reason changes before that.
  [[nodiscard]] std::optional<MonoTime> next() const;

 private:
  Duration every_;
  bool again_;
  MonoTime started_;
  std::string reason_, words_;
  std::string said_reason_, said_;
  std::optional<MonoTime> said_at_;
};

}  // namespace konductor::kondctl
