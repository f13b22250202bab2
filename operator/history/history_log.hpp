#pragma once

#include "kube/client/clock.hpp"
#include "operator/history/recorder.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Makes the lines of one kind's history. The leader numbers them in recordings, so that a reader sees which are
/// missing. A standby keeps the last entries, and logs them when it takes over: the former leader may not have.
class HistoryLog {
 public:
  struct Situation {
    bool leads = false;
    bool watches = false;  // the watches show each change of the kind
    bool has_objects = false;
  };

  /// `process` is a name that no other process and no other kind has.
  HistoryLog(std::string kind, std::string process) : kind_(std::move(kind)), process_(std::move(process)) {}

  /// Call this for each event of the watches of the kind's claims and objects, before the next advance(). `is_break`:
  /// changes may have been missed since the event before.
  void hear(bool is_break, kube::WallTime now);
  /// Returns the lines to log now. Call it after each round, and at wake_at().
  [[nodiscard]] std::string advance(std::vector<HistoryEntry> entries, Situation situation, kube::Now now);
  /// Returns the last line of a process that shuts down.
  [[nodiscard]] std::string stop(kube::WallTime now);
  /// Call this if the last lines were dropped. Another line follows soon, whose number shows the loss.
  void on_dropped(kube::MonoTime now);
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const { return heartbeat_; }

 private:
  void keep(HistoryEntry entry);
  void write(std::string& out, const HistoryEntry& entry, bool repeated, kube::WallTime now);
  void begin_recording(std::string& out, kube::WallTime now);
  void end_recording(std::string& out, const char* reason, kube::WallTime at, kube::WallTime now);

  const std::string kind_;
  const std::string process_;
  std::uint64_t recordings_ = 0;
  std::string recording_;  // empty: none is in progress
  std::int64_t seq_ = 0;
  std::optional<kube::MonoTime> heartbeat_;
  kube::WallTime advanced_{};             // the last call of advance()
  kube::WallTime heard_{};                // the last event of a watch
  std::optional<kube::WallTime> broken_;  // the last one before a break that advance() has yet to see
  std::deque<HistoryEntry> kept_;         // all entries since `kept_since_`
  std::optional<kube::WallTime> kept_since_;
};

}  // namespace konductor::engine
