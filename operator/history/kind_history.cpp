#include "operator/history/kind_history.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::engine {

using core::HistorySeries;

KindHistory::KindHistory(const core::KindDeclaration& kind, const std::string& process,
                         const std::optional<std::string>& ns)
    : log_(core::history_name(kind), process),
      stored_(core::history_name(kind), std::string(core::stored_recording_prefix) + process) {
  if (!ns) return;
  using Settings = SeriesWriter::Settings;
  writers_.emplace_back(Settings{*ns, core::series_name(kind, HistorySeries::main), kind.mode, retained_grants});
  writers_.emplace_back(
      Settings{*ns, core::series_name(kind, HistorySeries::ungranted), kind.mode, retained_ungranted});
}

void KindHistory::on_watch_event(bool after_gap, kube::WallTime now) {
  log_.on_watch_event(after_gap, now);
  stored_.on_watch_event(after_gap, now);
}

std::string KindHistory::advance(std::vector<HistoryEntry> entries, HistoryLog::State state, kube::Now now) {
  if (writers_.empty()) return log_.advance(std::move(entries), state, now);
  std::vector<HistoryEntry> of_main_series;
  std::ranges::copy_if(entries, std::back_inserter(of_main_series), [](const HistoryEntry& entry) {
    return entry.event != core::HistoryEvent::ended || core::has_grant(entry.fields);
  });
  store(HistorySeries::main, stored_.advance(std::move(of_main_series), state, now), now.mono);
  std::string lines = log_.advance(std::move(entries), state, now);
  store(HistorySeries::ungranted, lines, now.mono);
  return lines;
}

std::string KindHistory::stop(kube::Now now) {
  if (!writers_.empty()) store(HistorySeries::main, stored_.stop(now.server), now.mono);
  for (SeriesWriter& writer : writers_) writer.stop(now.mono);
  return log_.stop(now.server);
}

std::optional<kube::MonoTime> KindHistory::wake_at() const {
  const auto for_log = log_.wake_at();
  const auto for_chunks = stored_.wake_at();
  if (for_log && for_chunks) return std::min(for_log, for_chunks);
  return for_log ? for_log : for_chunks;
}

/// Adds those of the lines that belong to the series.
void KindHistory::store(HistorySeries series, std::string_view lines, kube::MonoTime now) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find('\n') + 1);
    lines.remove_prefix(line.size());
    if (core::series_of_line(line) == series) writers_[static_cast<std::size_t>(series)].add(line, now);
  }
}

}  // namespace konductor::engine
