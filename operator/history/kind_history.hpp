#pragma once

#include "operator/history/history_log.hpp"
#include "operator/history/series_writer.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace konductor::engine {

/// Distributes the history of one kind to the log and to the kind's two series of HistoryChunks. The functions are
/// those of HistoryLog, and return the lines for the log.
class KindHistory {
 public:
  static constexpr std::int64_t retained_grants = 20'000;
  static constexpr std::int64_t retained_ungranted = 5'000;

  /// Without `ns`, no chunks are written.
  KindHistory(const core::KindDeclaration& kind, const std::string& process, const std::optional<std::string>& ns);

  void on_watch_event(bool after_gap, kube::WallTime now);
  [[nodiscard]] std::string advance(std::vector<HistoryEntry> entries, HistoryLog::State state, kube::Now now);
  [[nodiscard]] std::string stop(kube::Now now);
  void on_dropped(kube::MonoTime now) { log_.on_dropped(now); }
  /// Returns when advance() is due. The writers have deadlines of their own.
  [[nodiscard]] std::optional<kube::MonoTime> wake_at() const;

  /// The caller sends their requests. They stay valid as long as this object.
  [[nodiscard]] std::span<SeriesWriter> writers() { return writers_; }

 private:
  void store(core::HistorySeries series, std::string_view lines, kube::MonoTime now);

  HistoryLog log_;
  HistoryLog stored_;                  // numbers the lines of the main series, so that it has no gaps by itself
  std::vector<SeriesWriter> writers_;  // in the order of core::HistorySeries, or empty
};

}  // namespace konductor::engine
