#include "operator/history/history_log.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <fmt/format.h>
#include <utility>

namespace konductor::engine {
namespace {

// A killed leader has not stored its last minute, and a takeover needs 9 s with the default flags.
constexpr auto buffer_time = std::chrono::seconds{90};
constexpr std::size_t max_buffered = 4096;
constexpr auto recording_overlap = std::chrono::microseconds{1};  // a reader joins two recordings only if they overlap
constexpr auto heartbeat_after_drop = std::chrono::seconds{1};

}  // namespace

void HistoryLog::on_watch_event(bool after_gap, kube::WallTime now) {
  if (after_gap && !gap_start_) gap_start_ = last_event_;
  last_event_ = now;
}

/// The log is in one of three states:
/// - Recording (`recording_` is set): the process leads, and logs each entry at once with the next number.
/// - Buffering (`buffered_since_` is set): the watches are up to date, but no recording has begun.
/// - In a gap (neither is set): the watches may have missed changes.
std::string HistoryLog::advance(std::vector<HistoryEntry> entries, State state, kube::Now now) {
  std::string out;
  const auto gap_start = std::exchange(gap_start_, std::nullopt);
  if (gap_start || !state.watches) {  // changes may have been missed
    end_recording(out, core::stop_not_watching, gap_start.value_or(last_event_), now.server);
    buffered_since_.reset();
  }
  // The leadership is lost. This process may have been frozen since the last advance(), so the recording ends there.
  if (!state.leads && recording_) {
    end_recording(out, core::stop_not_leading, last_advance_, now.server);
    buffered_since_ = last_advance_ - recording_overlap;
  }
  last_advance_ = now.server;
  // A leader logs the entries at once, unless it is still buffering for the start of its recording. A standby always
  // buffers them. While the watches have a gap, no recording is in progress, so the leader's lines get no numbers.
  for (HistoryEntry& entry : entries) {
    if (state.leads && !buffered_since_) {
      write(out, entry, /*repeated=*/false, now.server);
    } else {
      buffer(std::move(entry));
    }
  }
  const bool could_record = state.watches && !recording_;
  if (could_record && !buffered_since_) buffered_since_ = now.server - recording_overlap;
  if (could_record && state.leads) begin_recording(out, now.server);
  if (heartbeat_ && now.mono >= *heartbeat_ && out.empty())
    write(out, {core::HistoryEvent::alive, now.server, {}}, /*repeated=*/false, now.server);
  // Each logged line postpones the next heartbeat. A kind without objects gets no further heartbeat after this line.
  const bool has_logged = !out.empty();
  if (!recording_ || (has_logged && !state.has_objects)) {
    heartbeat_.reset();
  } else if (has_logged || (!heartbeat_ && state.has_objects)) {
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
  if (recording_) heartbeat_ = now + heartbeat_after_drop;
}

/// Keeps `buffer_time` before the newest entry, however old that entry is. So even after hours without a change, a new
/// recording overlaps the last line of the previous leader.
void HistoryLog::buffer(HistoryEntry entry) {
  buffer_.push_back(std::move(entry));
  // The oldest entry is needed until the entry after it is also older than `buffer_time`.
  const auto is_oldest_obsolete = [this] {
    return buffer_.size() > 1 && buffer_[1].at + buffer_time < buffer_.back().at;
  };
  while (buffer_.size() > max_buffered || is_oldest_obsolete()) {
    if (buffered_since_) buffered_since_ = std::max(*buffered_since_, buffer_.front().at);
    buffer_.pop_front();
  }
}

/// `repeated` means that the previous leader may have logged the entry too.
void HistoryLog::write(std::string& out, const HistoryEntry& entry, bool repeated, kube::WallTime now) {
  std::string fields;
  core::append_fields(fields, {.kind = kind_});
  fields += entry.fields;
  const std::int64_t seq = recording_ ? ++seq_ : 0;
  core::append_fields(fields, {.at = entry.at, .recording = recording_.value_or(""), .seq = seq, .repeated = repeated});
  out += core::history_text(entry.event, fields, now);
}

/// Begins a recording that is backdated to `buffered_since_`, which must be set, and logs the buffered entries.
void HistoryLog::begin_recording(std::string& out, kube::WallTime now) {
  const kube::WallTime since = *std::exchange(buffered_since_, std::nullopt);
  // Entries from before a gap are correct, but other entries may be missing between them. So they get no numbers.
  while (!buffer_.empty() && buffer_.front().at < since) {
    write(out, buffer_.front(), /*repeated=*/true, now);
    buffer_.pop_front();
  }
  recording_ = fmt::format("{}-{}", process_, ++recordings_);
  seq_ = 0;
  write(out, {core::HistoryEvent::started, since, {}}, /*repeated=*/false, now);
  for (const HistoryEntry& entry : std::exchange(buffer_, {})) write(out, entry, /*repeated=*/true, now);
  if (now - since > std::chrono::seconds{1})  // show that the backdated recording reaches the present
    write(out, {core::HistoryEvent::alive, now, {}}, /*repeated=*/false, now);
}

void HistoryLog::end_recording(std::string& out, const char* reason, kube::WallTime at, kube::WallTime now) {
  if (!recording_) return;
  HistoryEntry last{core::HistoryEvent::stopped, at, {}};
  core::append_fields(last.fields, {.reason = reason});
  write(out, last, /*repeated=*/false, now);
  recording_.reset();
}

}  // namespace konductor::engine
