#include "operator/history/history_log.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <fmt/format.h>
#include <utility>

namespace konductor::engine {
namespace {

constexpr auto kept_time = std::chrono::minutes{1};  // a takeover needs 17 s with the default flags
constexpr std::size_t most_kept = 4096;
constexpr kube::Duration overlap{1};  // a reader joins two recordings only if they overlap
constexpr auto after_drop = std::chrono::seconds{1};

}  // namespace

void HistoryLog::hear(bool is_break, kube::WallTime now) {
  if (is_break && !broken_) broken_ = heard_;
  heard_ = now;
}

std::string HistoryLog::advance(std::vector<HistoryEntry> entries, Situation situation, kube::Now now) {
  std::string out;
  const auto broken = std::exchange(broken_, std::nullopt);
  if (broken || !situation.watches) {
    end_recording(out, core::stop_not_watching, broken.value_or(heard_), now.server);
    kept_since_.reset();
  }
  // This process may have been suspended since the last round, and may have yet to read what happened meanwhile.
  if (!situation.leads && !recording_.empty()) {
    end_recording(out, core::stop_not_leading, advanced_, now.server);
    kept_since_ = advanced_ - overlap;
  }
  advanced_ = now.server;
  for (HistoryEntry& entry : entries) {
    if (situation.leads && !kept_since_) {
      write(out, entry, false, now.server);
    } else {
      keep(std::move(entry));
    }
  }
  if (situation.watches && recording_.empty() && !kept_since_) kept_since_ = now.server - overlap;
  if (situation.leads && situation.watches && recording_.empty()) begin_recording(out, now.server);
  if (heartbeat_ && now.mono >= *heartbeat_ && out.empty())
    write(out, {core::HistoryEvent::alive, now.server, {}}, false, now.server);
  if (recording_.empty() || (!out.empty() && !situation.has_objects)) {
    heartbeat_.reset();
  } else if (!out.empty() || (!heartbeat_ && situation.has_objects)) {
    heartbeat_ = now.mono + core::history_heartbeat;
  }
  return out;
}

std::string HistoryLog::stop(kube::WallTime now) {
  std::string out;
  end_recording(out, core::stop_shutdown, now, now);
  return out;
}

void HistoryLog::on_dropped(kube::MonoTime now) {
  if (!recording_.empty()) heartbeat_ = now + after_drop;
}

/// Keeps the minute before the newest entry, however old that is. So after a quiet night the new recording still
/// overlaps the last line of the former leader.
void HistoryLog::keep(HistoryEntry entry) {
  kept_.push_back(std::move(entry));
  while (kept_.size() > most_kept || (kept_.size() > 1 && kept_[1].at + kept_time < kept_.back().at)) {
    if (kept_since_) kept_since_ = std::max(*kept_since_, kept_.front().at);
    kept_.pop_front();
  }
}

void HistoryLog::write(std::string& out, const HistoryEntry& entry, bool repeated, kube::WallTime now) {
  std::string members;
  core::append_fields(members, {.kind = kind_});
  members += entry.members;
  const std::int64_t seq = recording_.empty() ? 0 : ++seq_;
  core::append_fields(members, {.at = entry.at, .recording = recording_, .seq = seq, .repeated = repeated});
  out += core::history_text(entry.event, members, now);
}

void HistoryLog::begin_recording(std::string& out, kube::WallTime now) {
  const kube::WallTime since = *std::exchange(kept_since_, std::nullopt);
  // Entries from before a break are true, but others may be missing between them. So they get no numbers.
  for (; !kept_.empty() && kept_.front().at < since; kept_.pop_front()) write(out, kept_.front(), true, now);
  recording_ = fmt::format("{}-{}", process_, ++recordings_);
  seq_ = 0;
  write(out, {core::HistoryEvent::started, since, {}}, false, now);
  for (const HistoryEntry& entry : std::exchange(kept_, {})) write(out, entry, true, now);
  if (now - since > std::chrono::seconds{1}) write(out, {core::HistoryEvent::alive, now, {}}, false, now);
}

void HistoryLog::end_recording(std::string& out, const char* reason, kube::WallTime at, kube::WallTime now) {
  if (recording_.empty()) return;
  HistoryEntry last{core::HistoryEvent::stopped, at, {}};
  core::append_fields(last.members, {.reason = reason});
  write(out, last, false, now);
  recording_.clear();
}

}  // namespace konductor::engine
