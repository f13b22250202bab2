#pragma once

#include "kube/client/clock.hpp"
#include "operator/history/history_recorder.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace konductor::engine {

/// Turns the history entries of one kind into log lines (docs/inspect.md). A recording is an unbroken series of
/// numbered lines of one leader, so a reader can see which lines are missing. A heartbeat line shows that an idle
/// recording continues. A standby buffers its latest entries and logs them at a takeover, in case the leader has not.
class HistoryLog {
 public:
  struct State {
    bool leads = false;
    bool watches = false;      // the watches are up to date, so no change of the kind is missed
    bool has_objects = false;  // without objects, no heartbeats are logged
  };

  /// `process` is the prefix of the recordings' names. It must be unique among all processes and kinds.
  HistoryLog(std::string kind, std::string process) : kind_(std::move(kind)), process_(std::move(process)) {}

  /// Call this for each event of the watches of the kind's claims and primitives, before the next advance().
  /// `after_gap`: changes may have been missed since the previous event.
  void on_watch_event(bool after_gap, kube::WallTime now);
  /// Returns the lines to log now. Call it after each KindMachine::work(), and at wake_at().
  [[nodiscard]] std::string advance(std::vector<HistoryEntry> entries, State state, kube::Now now);
  /// Returns the last line of a process that shuts down.
  [[nodiscard]] std::string stop(kube::WallTime now);
  /// Call this if the log dropped the last lines. A heartbeat then follows soon, and its number reveals the loss.
  void on_dropped(kube::MonoTime now);
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const { return heartbeat_; }

 private:
  void buffer(HistoryEntry entry);
  void write(std::string& out, const HistoryEntry& entry, bool repeated, kube::WallTime now);
  void begin_recording(std::string& out, kube::WallTime now);
  void end_recording(std::string& out, const char* reason, kube::WallTime at, kube::WallTime now);

  const std::string kind_;
  const std::string process_;
  std::uint64_t recordings_ = 0;             // how many have begun
  std::optional<std::string> recording_;     // name of the recording in progress
  std::int64_t seq_ = 0;                     // number of its last line
  std::optional<kube::MonoTime> heartbeat_;  // when the next one is due
  kube::WallTime last_advance_{};
  kube::WallTime last_event_{};
  std::optional<kube::WallTime> gap_start_;       // time of the last event before a gap; advance() resets it
  std::deque<HistoryEntry> buffer_;               // entries that wait for the next recording
  std::optional<kube::WallTime> buffered_since_;  // `buffer_` lacks no entry since then; unset in a recording or a gap
};

}  // namespace konductor::engine
