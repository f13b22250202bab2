#include "kondctl/history/collector.hpp"

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

// The collector works in three steps:
// 1. add() keeps one row for each claim of the object, and the object's changes: it has opened, closed or failed.
// 2. add_present() adds the claims that exist now, because their grants may be older than the log.
// 3. report() estimates the ends that the log lacks, and sorts the rows.
//
// Only the leader among the operator's replicas logs lines, and a new leader may log an event again.

namespace konductor::kondctl {
namespace {

using core::HistoryEvent;
using core::HistoryLine;

constexpr std::size_t max_forgettable = 20'000;
constexpr std::size_t max_earlier = 2'000'000;
constexpr std::size_t max_drops = 10'000;
constexpr std::int64_t max_lines_per_drop = std::int64_t{1} << 40U;  // so that their sum cannot overflow
constexpr std::size_t max_namesakes = 3;
constexpr auto max_clock_skew = std::chrono::seconds{2};  // each process knows the API server's time to a second
constexpr auto log_delay = std::chrono::seconds{5};       // from the operator's write until the kubelet serves the line

HistoryRow row_of(HistoryLine&& line) {
  using State = HistoryRow::State;
  if (line.event == HistoryEvent::ended) return {State::ended, std::move(line)};
  return {line.event == HistoryEvent::consumed ? State::consumed : State::unknown, std::move(line)};
}

/// Returns whether the line should replace the row of its claim. A line with the time of the grant beats one without,
/// and an end beats a grant. If two leaders logged the end, the earlier time is more accurate.
bool improves(const HistoryLine& line, const HistoryRow& row) {
  if (line.event != HistoryEvent::ended) return !row.line.granted_at;
  if (row.state != HistoryRow::State::ended) return line.granted_at.has_value();
  if (line.granted_at.has_value() != row.line.granted_at.has_value()) return line.granted_at.has_value();
  return std::tie(line.at, line.end, line.reason) < std::tie(row.line.at, row.line.end, row.line.reason);
}

/// Sorts the changes, and leaves out those that two leaders have logged.
std::vector<HistoryLine> without_repetitions(std::vector<HistoryLine> changes) {
  std::ranges::sort(changes, {}, [](const HistoryLine& line) { return std::tie(line.at, line.round, line.event); });
  std::vector<HistoryLine> unique;
  std::map<std::tuple<std::string, HistoryEvent, std::int64_t>, std::size_t> last;  // index in `unique`
  for (HistoryLine& line : changes) {
    const auto [before, is_new] = last.try_emplace({line.uid, line.event, line.round}, unique.size());
    if (!is_new) {
      const HistoryLine& other = unique[before->second];
      const bool is_other_source = line.recording != other.recording || line.recording.empty();
      // A numbered round opens only once. Without rounds, the same change can happen again later.
      if (is_other_source && (line.round > 0 || *line.at - *other.at < max_clock_skew)) continue;
      before->second = unique.size();
    }
    unique.push_back(std::move(line));
  }
  return unique;
}

/// Sets the bounds for the end of a claim whose end was not logged. That end lies in a gap, or after the log.
/// `ended_before` stays unset if the claim may exist.
void estimate_end(HistoryRow& row, const std::optional<CoveredTime>& covered, const PresentClaims& present) {
  const kube::WallTime last_seen = *row.line.at;
  row.ended_after = last_seen;
  if (!present.why_unknown) row.ended_before = present.at;  // the claim no longer exists
  if (!covered || last_seen < covered->from) return;
  const auto gap = std::ranges::lower_bound(covered->gaps, last_seen, {}, &LogGap::to);  // the next gap
  row.ended_after = std::max(last_seen, gap == covered->gaps.end() ? covered->to : gap->from);
  if (row.ended_before && covered->to >= present.at && gap != covered->gaps.end())
    row.ended_before = covered->gaps.back().to;  // from there to the present, the log would show the end
}

/// Returns the time that the newest line of a live log must have reached: that of the last heartbeat or known grant
/// that had time to arrive. If the newest line is older, the operator hangs, or its log is blocked.
kube::WallTime expected_activity(const PresentClaims& present) {
  kube::WallTime time = present.at - core::history_heartbeat - log_delay;
  for (const core::Claim& claim : present.claims) {
    const kube::WallTime granted{kube::Duration{claim.status.granted_time}};
    if (granted < present.at - log_delay) time = std::max(time, granted - max_clock_skew);
  }
  return time;
}

/// Sorts by time. The clocks of two leaders differ, so grants within `max_clock_skew` are sorted by their fencing
/// tokens, which grow with each grant.
void sort_rows(std::vector<HistoryRow>& rows) {
  const auto row_time = [](const HistoryRow& row) { return row.line.granted_at ? row.line.granted_at : row.line.at; };
  std::ranges::sort(rows, {},
                    [&](const HistoryRow& row) { return std::pair(row_time(row), std::string_view(row.line.uid)); });
  std::vector<std::size_t> cluster;  // indexes of grants that each follow the previous one within the skew
  const auto sort_cluster = [&] {
    std::vector<HistoryRow> grants;
    grants.reserve(cluster.size());
    for (const std::size_t index : cluster) grants.push_back(std::move(rows[index]));
    std::ranges::stable_sort(grants, {}, [](const HistoryRow& row) { return row.line.token; });
    for (std::size_t i = 0; i < cluster.size(); ++i) rows[cluster[i]] = std::move(grants[i]);
    cluster.clear();
  };
  for (std::size_t index = 0; index < rows.size(); ++index) {
    if (rows[index].line.token == 0) continue;  // no grant
    if (!cluster.empty() && *row_time(rows[index]) - *row_time(rows[cluster.back()]) > max_clock_skew) sort_cluster();
    cluster.push_back(index);
  }
  sort_cluster();
}

}  // namespace

HistoryCollector::HistoryCollector(HistoryQuery query)
    : query_(std::move(query)), kind_(core::history_name(*query_.kind)), object_(kube::to_string(query_.object)) {}

void HistoryCollector::add(HistoryLine&& line) {
  has_lines_ = true;
  // A `dropped` line counts the lost lines of all kinds, so it is handled before the kind is compared.
  if (line.event == HistoryEvent::dropped && *line.at >= query_.from && dropped_.size() < max_drops)
    dropped_[*line.at] = std::clamp<std::int64_t>(line.lines, 0, max_lines_per_drop);
  if (line.kind != kind_ || is_too_large()) return;
  if (!line.recording.empty()) last_recording_ = line.recording;
  // A recording numbers the lines about all objects of the kind, so Coverage needs the lines of other objects too.
  const Coverage::Seen seen = coverage_.add(line);
  if (seen == Coverage::Seen::again) return;
  if (line.object != object_) {
    const std::string_view name = std::string_view(line.object).substr(line.object.find('/') + 1);
    if (name == query_.object.name) namesakes_.insert(line.object);
    if (namesakes_.size() > max_namesakes) namesakes_.erase(std::prev(namesakes_.end()));
    return;
  }
  is_mentioned_ = true;
  switch (line.event) {
    case HistoryEvent::granted:
    case HistoryEvent::consumed:
    case HistoryEvent::ended: {
      const bool may_repeat = line.repeated || seen == Coverage::Seen::unsure;
      return add_claim(std::move(line), may_repeat);
    }
    case HistoryEvent::opened:
    case HistoryEvent::closed:
    case HistoryEvent::failed: return add_change(std::move(line));
    default: return;
  }
}

void HistoryCollector::end_log(bool is_live) {
  std::string last = std::exchange(last_recording_, {});
  if (is_live) live_recordings_.push_back(std::move(last));
}

bool HistoryCollector::is_too_large() const {
  return claims_.size() + changes_.size() > max_rows || earlier_.size() > max_earlier;
}

bool HistoryCollector::matches_holder(const HistoryLine& line) const {
  if (query_.holder.empty() || query_.matches(line.holder) || query_.matches(line.pod)) return true;
  // The holder "job/deploy" is also called "deploy", and `why` writes "job/NAMESPACE/deploy".
  const std::size_t slash = line.holder.find('/');
  if (slash == std::string::npos) return false;
  const std::string name = line.holder.substr(slash + 1);
  return query_.matches(name) ||
         query_.matches(line.holder.substr(0, slash + 1) + namespace_of_claim(line) + "/" + name);
}

void HistoryCollector::add_claim(HistoryLine&& line, bool may_repeat) {
  const bool is_end = line.event == HistoryEvent::ended;
  // From here on, a line lacks `granted_at` only if it is the end of a claim without a known grant.
  if (!is_end && !line.granted_at) line.granted_at = line.at;
  if (!matches_holder(line)) return;
  // Only a held grant has a duration, and two lines. Other claims are a single point in time.
  const bool lasts = line.granted_at && line.event != HistoryEvent::consumed;
  const kube::WallTime first = line.granted_at.value_or(*line.at);
  const bool is_out_of_range = first >= query_.to || (!lasts && first < query_.from);
  if (is_out_of_range || (!line.granted_at && query_.is_moment())) return;  // --at shows only holders
  LinesSeen seen{/*has_grant=*/!is_end, may_repeat};
  const auto known = claims_.find(line.uid);
  if (known != claims_.end()) {
    seen.has_grant |= known->second.seen.has_grant;
    seen.may_repeat |= known->second.seen.may_repeat;
  }
  // A claim that ended before the time range gets no row, whichever of its two lines comes first.
  if ((is_end && *line.at < query_.from) || earlier_.contains(line.uid)) {
    if (known != claims_.end()) claims_.erase(known);
    return add_earlier(line.uid, seen);
  }
  Collected& collected = known == claims_.end() ? claims_[line.uid] : known->second;
  collected.seen = seen;
  if (!is_end) collected.grant_logged_at = std::min(*line.at, collected.grant_logged_at.value_or(*line.at));
  // Only the leader reads the result of a Pod, so the better of two lines may lack the outcome.
  std::string& known_outcome = collected.row.line.outcome;
  if (line.outcome.empty()) line.outcome = known_outcome;
  if (known_outcome.empty()) known_outcome = line.outcome;
  // A row without `at` has just been created.
  if (!collected.row.line.at || improves(line, collected.row)) collected.row = row_of(std::move(line));
}

/// Remembers a claim that ended before the query's time range, because its grant alone would look like a holder. The
/// claim is kept until its grant was seen, and a little longer: a leader that was suspended can log the grant again.
void HistoryCollector::add_earlier(const std::string& uid, LinesSeen seen) {
  LinesSeen& known = earlier_[uid];
  const bool had_grant = known.has_grant;
  known.has_grant |= seen.has_grant;
  known.may_repeat |= seen.may_repeat;
  if (had_grant || !known.has_grant) return;
  forgettable_.push_back(uid);
  if (forgettable_.size() <= max_forgettable) return;
  // A claim whose lines may repeat is never forgotten, because a repeated grant would make it a holder again.
  if (!earlier_.at(forgettable_.front()).may_repeat) earlier_.erase(forgettable_.front());
  forgettable_.pop_front();
}

/// A query for a moment also keeps the last change before that moment, which shows the state of the object then.
void HistoryCollector::add_change(HistoryLine&& line) {
  if (*line.at >= query_.to) return;
  if (*line.at >= query_.from) {
    changes_.push_back(std::move(line));
  } else if (query_.is_moment() && (!change_before_ || *change_before_->at < *line.at)) {
    change_before_ = std::move(line);
  }
}

void HistoryCollector::add_present(const PresentClaims& present, HistoryReport& report) {
  for (const core::Claim& claim : present.claims) {
    HistoryLine line = core::identity_line(claim, *query_.kind);
    core::add_terms(line, claim, *query_.kind);
    if (!matches_holder(line)) continue;
    const bool is_waiting = claim.status.phase == core::Phase::pending && query_.kind->mode == core::Mode::granted &&
                            !claim.metadata.deleting;
    if (is_waiting && !query_.is_moment())
      report.waiting_now.push_back(std::max(present.at - *line.requested_at, kube::Duration{0}));
    if (claim.status.held_units == 0 || earlier_.contains(line.uid)) continue;
    line.granted_at = line.granted_at.value_or(*line.requested_at);
    if (*line.granted_at >= query_.to) continue;
    HistoryRow& row = claims_[line.uid].row;
    if (row.state == HistoryRow::State::ended) continue;  // it has ended since the list
    line.at = std::max(present.at, *line.granted_at);
    row = {HistoryRow::State::holds, std::move(line)};
  }
}

HistoryReport HistoryCollector::report(const PresentClaims& present, std::vector<std::string> unread) && {
  HistoryReport report;
  report.query = query_;
  report.now = present.at;
  report.created = present.created;
  report.why_present_unknown = present.why_unknown;
  report.is_mentioned = is_mentioned_;
  report.namesakes.assign_range(namesakes_);
  // If all logs could be read, a live log covers the time from its last line until now, unless its operator hangs.
  if (unread.empty())
    for (const std::string& live : live_recordings_) coverage_.extend(live, expected_activity(present), present.at);
  report.unread = std::move(unread);
  report.covered = coverage_.covered();
  for (const auto& [time, lines] : dropped_) report.dropped += lines;
  add_present(present, report);
  while (!claims_.empty()) {
    Collected collected = std::move(claims_.extract(claims_.begin()).mapped());
    HistoryRow& row = collected.row;
    if (row.state == HistoryRow::State::unknown) estimate_end(row, report.covered, present);
    // The list of claims may predate this grant, so the claim's absence from the list proves no end.
    if (row.ended_before && *row.line.granted_at > present.at - max_clock_skew)
      row = {HistoryRow::State::holds, std::move(row.line)};
    row.grant_logged_at = collected.grant_logged_at;
    if (!row.ended_before || *row.ended_before >= query_.from) report.rows.push_back(std::move(row));
  }
  sort_rows(report.rows);
  if (change_before_) changes_.push_back(std::move(*change_before_));
  report.changes = without_repetitions(std::move(changes_));
  if (report.covered) std::erase_if(report.covered->gaps, [this](const LogGap& gap) { return gap.to < query_.from; });
  return report;
}

}  // namespace konductor::kondctl
