#include "kondctl/history/coverage.hpp"

#include "core/history/chunk.hpp"

#include <algorithm>
#include <iterator>
#include <string_view>

namespace konductor::kondctl {
namespace {

constexpr std::size_t max_runs = 100'000;                 // lines that would need more count as missing
constexpr std::int64_t max_seq = std::int64_t{1} << 53U;  // larger numbers are not exact in all JSON tools

/// Returns the cause of the gap that follows if this line is the last of its recording.
LogGap::Cause cause_after(const core::HistoryLine& line) {
  if (line.event != core::HistoryEvent::stopped) return LogGap::Cause::log_ends;
  if (line.reason == core::stop_not_leading) return LogGap::Cause::no_leader;
  return line.reason == core::stop_not_watching ? LogGap::Cause::not_watching : LogGap::Cause::shutdown;
}

/// Returns whether one recording is from the log, and the other one has the same events from the stored history.
bool are_twins(std::string_view first, std::string_view second) {
  if (first.size() > second.size()) std::swap(first, second);
  return second.starts_with(core::stored_recording_prefix) &&
         second.substr(core::stored_recording_prefix.size()) == first;
}

}  // namespace

/// Each line starts a new run, extends a run, or joins two runs. For example, the line 4 joins the runs 1 to 3 and 5 to
/// 9 into one run. So the runs of a recording never overlap or touch, and lines are missing between any two of them.
Coverage::Seen Coverage::add(const core::HistoryLine& line) {
  if (line.recording.empty() || line.seq < 1 || line.seq > max_seq) return Seen::unsure;
  const bool is_full = runs_ == max_runs;
  if (is_full && !recordings_.contains(line.recording)) return Seen::unsure;
  Runs& runs = recordings_[line.recording];
  const auto next = runs.upper_bound(line.seq);
  const auto before = next == runs.begin() ? runs.end() : std::prev(next);
  if (before != runs.end() && before->second.last >= line.seq) return Seen::again;
  const bool joins_before = before != runs.end() && before->second.last + 1 == line.seq;
  const bool joins_next = next != runs.end() && next->first == line.seq + 1;
  if (is_full && !joins_before && !joins_next) return Seen::unsure;
  const auto join = [](const Run& first, const Run& second) {
    return Run{second.last, std::min(first.from, second.from), std::max(first.to, second.to), second.end};
  };
  Run run{line.seq, *line.at, *line.at, cause_after(line)};
  if (joins_next) {
    run = join(run, next->second);
    runs.erase(next);
    --runs_;
  }
  if (joins_before) {
    before->second = join(before->second, run);
  } else {
    runs.emplace(line.seq, run);
    ++runs_;
  }
  return Seen::first;
}

void Coverage::extend(const std::string& recording, kube::WallTime active, kube::WallTime now) {
  const auto found = recordings_.find(recording);
  if (found == recordings_.end()) return;
  Run& run = found->second.rbegin()->second;
  if (run.end == LogGap::Cause::log_ends && run.to >= active) run.to = std::max(run.to, now);
}

std::optional<CoveredTime> Coverage::covered() const {
  struct Span {
    std::string_view recording;
    kube::WallTime from;
    bool is_first;  // the span begins with line 1 of its recording
    LogGap after;   // the gap after the span, if no other span covers it; `after.from` ends the span
  };
  std::vector<Span> spans;
  for (const auto& [name, runs] : recordings_) {
    kube::WallTime reached = kube::WallTime::min();
    for (auto at = runs.begin(); at != runs.end(); ++at) {
      const auto& [first, run] = *at;
      // Times can step back a little within a recording. That must not hide missing lines.
      const kube::WallTime from = std::max(run.from, reached);
      reached = std::max(run.to, reached);
      LogGap after{reached, reached, run.end};
      if (const auto next = std::next(at); next != runs.end())
        after = {reached, reached, LogGap::Cause::lines_missing, next->first - run.last - 1};
      spans.push_back({name, from, /*is_first=*/first == 1, after});
    }
  }
  if (spans.empty()) return std::nullopt;
  // Merge the spans of all recordings. `open` is the gap after the latest time that is covered so far.
  std::ranges::stable_sort(spans, {}, &Span::from);
  CoveredTime covered{spans.front().from, {}, spans.front().is_first, {}};
  LogGap open = spans.front().after;
  std::string_view open_recording = spans.front().recording;
  for (auto span = std::next(spans.begin()); span != spans.end(); ++span) {
    // Spans must overlap, except that the log may begin with the very line with which the stored history ends.
    const bool continues =
        span->from < open.from || (span->from == open.from && are_twins(span->recording, open_recording));
    if (!continues) covered.gaps.push_back({open.from, span->from, open.cause, open.lines});
    if (span->after.from < open.from) continue;
    open = span->after;
    open_recording = span->recording;
  }
  covered.to = open.from;
  return covered;
}

}  // namespace konductor::kondctl
