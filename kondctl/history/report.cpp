#include "kondctl/history/report.hpp"

#include "kondctl/history/summary.hpp"
#include "kondctl/tables/table.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cmath>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <map>
#include <ranges>
#include <set>
#include <span>
#include <string_view>
#include <utility>

namespace konductor::kondctl {
namespace {

using nlohmann::json;
using RowState = HistoryRow::State;

constexpr std::size_t max_shown_gaps = 10;
constexpr std::size_t max_shown_levels = 13;

struct CauseText {
  const char* name;
  const char* sentence;
};

// In the order of LogGap::Cause.
constexpr std::array<CauseText, 5> cause_texts{
    {{"LinesMissing", "the operator dropped them, or the export lacks them"},
     {"LogEnds", "a leader's log ends here: it crashed, or its Pod or the rest of its log is gone"},
     {"Shutdown", "the leader was stopped, and no available log continues from there"},
     {"LeaderChanged", "the leader lost its lock, and no available log continues from there"},
     {"NotWatching", "the operator could not watch the API server"}}};

std::string count_of(std::size_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string explain_gap(const LogGap& gap) {
  const char* sentence = cause_texts[static_cast<std::size_t>(gap.cause)].sentence;
  if (gap.cause != LogGap::Cause::lines_missing) return sentence;
  return fmt::format("the log lacks {}: {}", count_of(static_cast<std::size_t>(gap.lines), "line"), sentence);
}

std::optional<kube::Duration> time_waited(const HistoryRow& row) {
  if (!row.line.requested_at) return std::nullopt;
  return std::max(row.line.granted_at.value_or(*row.line.at) - *row.line.requested_at, kube::Duration{0});
}

std::optional<kube::Duration> time_held(const HistoryRow& row) {
  if (!row.line.granted_at || (row.state != RowState::holds && row.state != RowState::ended)) return std::nullopt;
  return std::max(*row.line.at - *row.line.granted_at, kube::Duration{0});
}

struct WaitSummary {
  explicit WaitSummary(const std::vector<HistoryRow>& rows) {
    for (const HistoryRow& row : rows) {
      if (!row.line.granted_at) ++not_granted[row.line.end];
      if (const auto time = time_waited(row); time && row.line.granted_at) waits.push_back(*time);
    }
    std::ranges::sort(waits);
  }
  /// Uses the nearest-rank method. `waits` must not be empty.
  [[nodiscard]] kube::Duration percentile(std::size_t percent) const {
    return waits[(waits.size() * percent + 99) / 100 - 1];
  }

  std::vector<kube::Duration> waits;               // of granted claims
  std::map<std::string, std::size_t> not_granted;  // by their end
};

// Text

std::string describe_end(const HistoryRow& row) {
  switch (row.state) {
    case RowState::holds: return "still holds";
    case RowState::consumed: return "Consumed";
    case RowState::unknown:
      if (!row.ended_before) return fmt::format("not logged; held at {}", kube::to_rfc3339(*row.ended_after));
      return fmt::format("not logged; between {} and {}", kube::to_rfc3339(*row.ended_after),
                         kube::to_rfc3339(*row.ended_before));
    case RowState::ended: break;
  }
  const std::string& end = row.line.outcome.empty() ? row.line.end : row.line.outcome;
  if (row.line.reason.empty() || row.line.reason == end) return end;
  return fmt::format("{} ({})", end, row.line.reason);
}

/// Removes the columns that are empty in all rows below the titles, and puts "-" into the other empty cells.
void drop_empty_columns(std::vector<Row>& table) {
  for (std::size_t column = table.front().size(); column-- > 0;) {
    const bool is_used =
        std::ranges::any_of(table | std::views::drop(1), [&](const Row& row) { return !row[column].empty(); });
    for (Row& row : table) {
      if (!is_used) {
        row.erase(row.begin() + static_cast<std::ptrdiff_t>(column));
      } else if (row[column].empty()) {
        row[column] = "-";
      }
    }
  }
}

std::string table_of_claims(const HistoryReport& report, bool is_wide) {
  const core::KindDeclaration& kind = *report.query.kind;
  // A column is hidden by leaving all of its cells empty, because drop_empty_columns() then removes it.
  std::vector<Row> table{{"GRANTED", "ENDED", "HELD", "WAITED", "NAMESPACE", "HOLDER",
                          column_title(kind.identity_field), column_title(kind.given_word), "OPTIONS", "UNITS", "TOKEN",
                          "CLAIM", "POD", "END"}};
  const bool has_units =
      is_wide || std::ranges::any_of(report.rows, [](const auto& row) { return row.line.units != 1; });
  const bool has_other_namespaces = std::ranges::any_of(report.rows, [&report](const HistoryRow& row) {
    return !row.line.claim.empty() && namespace_of_claim(row.line) != report.query.object.ns;
  });
  const auto shown = [](bool is_shown, std::string text) { return is_shown ? std::move(text) : std::string{}; };
  const auto duration = [](std::optional<kube::Duration> time) { return time ? human_duration(*time) : "-"; };
  for (const HistoryRow& row : report.rows) {
    const core::HistoryLine& line = row.line;
    const char* const no_end = row.state == RowState::unknown ? "?" : "-";
    const std::string granted = line.granted_at ? kube::to_rfc3339(*line.granted_at) : "-";
    const std::string ended = row.state == RowState::ended ? kube::to_rfc3339(*line.at) : no_end;
    const std::string& holder = line.holder.empty() ? line.claim : line.holder;
    table.push_back({granted, ended, duration(time_held(row)), duration(time_waited(row)),
                     shown(has_other_namespaces, namespace_of_claim(line)), holder, line.key, line.item, line.options,
                     shown(has_units, std::to_string(line.units)),
                     shown(is_wide && line.token != 0, std::to_string(line.token)), shown(is_wide, line.claim),
                     shown(is_wide, line.pod), describe_end(row)});
  }
  drop_empty_columns(table);
  return render_table(table);
}

std::string table_of_changes(const std::vector<core::HistoryLine>& changes) {
  std::vector<Row> table{{"TIME", "EVENT", "DETAIL"}};
  for (const core::HistoryLine& line : changes) {
    table.push_back({kube::to_rfc3339(*line.at), std::string(to_string(line.event)),
                     line.round > 0 ? fmt::format("round {}", line.round) : line.detail});
  }
  return render_table(table);
}

std::string nothing_found(const HistoryReport& report) {
  const HistoryQuery& query = report.query;
  const std::string object = query.kind->display_name() + " " + kube::to_string(query.object);
  const std::string who = query.holder.empty() ? "" : " " + kube::quoted(query.holder);
  std::string when;
  if (query.has_start()) when = fmt::format(" {} {}", query.is_moment() ? "at" : "since", kube::to_rfc3339(query.from));
  if (!report.is_mentioned && !report.namesakes.empty())
    return fmt::format("The history does not mention {}, but {}: select it with -n.", object,
                       fmt::join(report.namesakes, ", "));
  if (query.kind->mode != core::Mode::granted)
    return fmt::format("The history shows no opening or failure of {}{}.", object, when);
  if (report.is_complete() && query.has_start()) return fmt::format("No holder{} had {}{}.", who, object, when);
  return fmt::format("The history shows no holder{} of {}{}, but it does not cover all time.", who, object, when);
}

/// Rounds down, so that a level never seems to cover more time than it does.
std::string share_of(kube::Duration part, kube::Duration total) {
  if (part == total) return "100.0%";
  const double per_mille = std::floor(1000 * static_cast<double>(part.count()) / static_cast<double>(total.count()));
  return per_mille == 0 ? "<0.1%" : fmt::format("{:.1f}%", per_mille / 10);
}

/// If there are many levels, each row shows a range of them. A range ends at a level that is a round percentile of the
/// time, such as the median or the 90th percentile. `levels` must not be empty.
std::string table_of_levels(const UseLevels& levels) {
  const UseLevels in_use = without_idle_time(levels);
  std::set<std::int64_t> row_ends{0, levels.rbegin()->first};
  for (const int per_mille : {100, 250, 500, 750, 900, 950, 990, 999})
    row_ends.insert(level_covering(in_use, per_mille));
  for (const int per_mille : {900, 990}) row_ends.insert(level_covering(levels, per_mille));
  std::vector<Row> table{{"UNITS", "TIME", "SHARE", "CUMULATIVE"}};
  const kube::Duration total = total_time(levels);
  kube::Duration cumulative{0};
  kube::Duration in_row{0};
  std::string range_start;
  for (const auto& [level, time] : levels) {
    cumulative += time;
    in_row += time;
    if (levels.size() <= max_shown_levels || row_ends.contains(level)) {
      table.push_back({range_start + std::to_string(level), human_duration(in_row), share_of(in_row, total),
                       share_of(cumulative, total)});
      range_start.clear();
      in_row = {};
    } else if (range_start.empty()) {
      range_start = fmt::format("{}-", level);
    }
  }
  return render_table(table);
}

void add_use(std::vector<std::string>& lines, const UseSummary& use) {
  const auto units = [](std::int64_t count) { return count_of(static_cast<std::size_t>(count), "unit"); };
  const auto add_levels = [&](std::string_view title, const UseLevels& levels) {
    lines.push_back(fmt::format("{} ({}): at most {} for 90% of it, {} for 99%.", title,
                                human_duration(total_time(levels)), units(level_covering(levels, /*per_mille=*/900)),
                                level_covering(levels, /*per_mille=*/990)));
  };
  if (use.peak) {
    lines.push_back(fmt::format("Peak: {}, first at {}.", units(use.peak->units), kube::to_rfc3339(use.peak->at)));
    if (use.key_peak)
      lines.push_back(fmt::format("Peak of one key: {} for {}, first at {}.", units(use.key_peak->units),
                                  kube::quoted(use.key_peak->key), kube::to_rfc3339(use.key_peak->at)));
    add_levels("Measured time", use.levels);
    if (use.levels.contains(0)) add_levels("Time in use", without_idle_time(use.levels));
  } else {
    lines.emplace_back(use.levels.empty() ? "No time was measured." : "No unit was held in the measured time.");
  }
  if (use.uncertain_ends > 0)
    lines.push_back(fmt::format("The use may have been higher: the log lacks the end of {}, counted only up to a gap.",
                                count_of(use.uncertain_ends, "holder")));
}

void add_unmeasured(std::vector<std::string>& lines, const HistoryReport& report, const UseSummary& use) {
  if (use.levels.empty()) return;  // a summary has levels only if `report.covered` is set
  if (use.from > std::max(report.query.from, report.covered->from))
    lines.push_back(fmt::format("The measured time begins at {}: the object is not known to be older.",
                                kube::to_rfc3339(use.from)));
  const kube::Duration in_gaps = use.to - use.from - total_time(use.levels);
  if (in_gaps > kube::Duration{0})
    lines.push_back(fmt::format("The measured time leaves out {} in gaps of the log, which may hide a higher peak.",
                                human_duration(in_gaps)));
}

void add_waits(std::vector<std::string>& lines, const HistoryReport& report) {
  const WaitSummary summary(report.rows);
  if (!summary.waits.empty())
    lines.push_back(fmt::format("Waits of {}: median {}, 90th percentile {}, longest {}.",
                                count_of(summary.waits.size(), "grant"), human_duration(summary.percentile(50)),
                                human_duration(summary.percentile(90)), human_duration(summary.waits.back())));
  std::vector<std::string> ends;
  ends.reserve(summary.not_granted.size());
  for (const auto& [end, count] : summary.not_granted) ends.push_back(fmt::format("{} {}", count, end));
  if (!ends.empty()) lines.push_back(fmt::format("Not granted: {}.", fmt::join(ends, ", ")));
  if (report.waiting_now.empty()) return;
  lines.push_back(fmt::format("Waiting now: {}; the oldest has waited {}.",
                              count_of(report.waiting_now.size(), "claim"),
                              human_duration(std::ranges::max(report.waiting_now))));
}

void add_covered(std::vector<std::string>& lines, const HistoryReport& report, const CoveredTime& covered) {
  const bool reaches_now = covered.to >= report.now;
  std::string gaps = "without a gap.";
  if (!covered.gaps.empty()) {
    gaps = fmt::format("with {}:", count_of(covered.gaps.size(), "gap"));
  } else if (report.query.from > covered.from) {
    gaps = "without a gap since the asked time.";
  }
  lines.push_back(fmt::format("The history covers {} to {}{}, {}", kube::to_rfc3339(covered.from),
                              kube::to_rfc3339(covered.to), reaches_now ? " (now)" : "", gaps));
  const std::size_t shown = std::min(covered.gaps.size(), max_shown_gaps);
  for (const LogGap& gap : std::span(covered.gaps).first(shown))
    lines.push_back(
        fmt::format("  {} to {}: {}", kube::to_rfc3339(gap.from), kube::to_rfc3339(gap.to), explain_gap(gap)));
  if (shown < covered.gaps.size())
    lines.push_back(fmt::format("  and {} more: see -o json", covered.gaps.size() - shown));
  const bool misses_start = report.query.from < covered.from;
  // If the data begins with the very first line of a leader, only the logs of earlier leaders can be missing.
  if (misses_start && report.has_stored_history) {
    lines.emplace_back("Earlier holders may be missing: the cluster keeps no older history.");
  } else if (misses_start && covered.has_first_line) {
    lines.emplace_back("Earlier holders may be missing: the logs of earlier operator Pods are not in this data.");
  } else if (misses_start) {
    lines.emplace_back("Earlier holders may be missing: older lines were rotated away, or are not in the export.");
  }
  if (!reaches_now && report.query.to > covered.to)
    lines.emplace_back("Later holders may be missing: this data has no newer line of a leader.");
}

// JSON

double seconds_of(kube::Duration time) {
  return static_cast<double>(std::chrono::floor<std::chrono::milliseconds>(time).count()) / 1000;
}

void put_time(json& object, const char* name, std::optional<kube::WallTime> time) {
  if (time) object[name] = kube::to_rfc3339_micro(*time);
}

/// Returns the fields of the line under the names that they have in the log. append_fields() omits empty fields, so
/// this clears those that the report states elsewhere, and those that only describe the log.
json fields_of(const core::HistoryLine& line) {
  core::HistoryLine shown = line;
  shown.kind.clear();
  shown.object.clear();
  shown.recording.clear();
  shown.seq = 0;
  shown.repeated = false;
  shown.at.reset();
  std::string fields;
  core::append_fields(fields, shown);
  return fields.empty() ? json::object() : json::parse("{" + fields.substr(1) + "}");  // skips a leading comma
}

json json_of_row(const HistoryRow& row) {
  constexpr std::array<const char*, 4> states{"Unknown", "Holds", "Consumed", "Ended"};  // in the order of State
  json object = fields_of(row.line);
  object["state"] = states[static_cast<std::size_t>(row.state)];
  if (row.state == RowState::ended) put_time(object, "endedAt", row.line.at);
  put_time(object, "endedAfter", row.ended_after);
  put_time(object, "endedBefore", row.ended_before);
  if (const auto time = time_waited(row)) object["waitedSeconds"] = seconds_of(*time);
  if (const auto time = time_held(row)) object["heldSeconds"] = seconds_of(*time);
  return object;
}

json json_of_waits(const HistoryReport& report) {
  const WaitSummary summary(report.rows);
  json waits = {{"granted", summary.waits.size()}, {"notGranted", summary.not_granted}};
  if (!report.why_present_unknown && !report.query.is_moment()) waits["waitingNow"] = report.waiting_now.size();
  if (summary.waits.empty()) return waits;
  waits["medianSeconds"] = seconds_of(summary.percentile(50));
  waits["p90Seconds"] = seconds_of(summary.percentile(90));
  waits["longestSeconds"] = seconds_of(summary.waits.back());
  return waits;
}

json json_of_peak(const UsePeak& peak) {
  json object = {{"units", peak.units}, {"at", kube::to_rfc3339_micro(peak.at)}};
  if (!peak.key.empty()) object["key"] = peak.key;
  return object;
}

json json_of_percentiles(const UseLevels& levels) {
  json object = {{"seconds", seconds_of(total_time(levels))}};
  if (levels.empty()) return object;
  object["p90Units"] = level_covering(levels, /*per_mille=*/900);
  object["p99Units"] = level_covering(levels, /*per_mille=*/990);
  return object;
}

json json_of_use(const UseSummary& use) {
  json summary = {{"measured", json_of_percentiles(use.levels)},
                  {"inUse", json_of_percentiles(without_idle_time(use.levels))},
                  {"uncertainEnds", use.uncertain_ends},
                  {"levels", json::array()}};
  if (use.levels.empty()) return summary;
  put_time(summary, "from", use.from);
  put_time(summary, "to", use.to);
  if (use.peak) summary["peak"] = json_of_peak(*use.peak);
  if (use.key_peak) summary["keyPeak"] = json_of_peak(*use.key_peak);
  const auto total = static_cast<double>(total_time(use.levels).count());
  for (const auto& [level, time] : use.levels) {
    const double share = total > 0 ? static_cast<double>(time.count()) / total : 0;
    summary["levels"].push_back({{"units", level}, {"seconds", seconds_of(time)}, {"share", share}});
  }
  return summary;
}

json json_of_coverage(const HistoryReport& report) {
  json coverage = {{"complete", report.is_complete()}, {"presentHolders", !report.why_present_unknown},
                   {"droppedLines", report.dropped},   {"storedHistory", report.has_stored_history},
                   {"unread", report.unread},          {"gaps", json::array()}};
  if (!report.covered) return coverage;
  put_time(coverage, "from", report.covered->from);
  put_time(coverage, "to", report.covered->to);
  for (const LogGap& gap : report.covered->gaps) {
    coverage["gaps"].push_back({{"from", kube::to_rfc3339_micro(gap.from)},
                                {"to", kube::to_rfc3339_micro(gap.to)},
                                {"reason", cause_texts[static_cast<std::size_t>(gap.cause)].name},
                                {"message", explain_gap(gap)}});
  }
  return coverage;
}

}  // namespace

std::string namespace_of_claim(const core::HistoryLine& line) {
  return line.claim.substr(0, line.claim.find('/'));
}

bool HistoryReport::is_complete() const {
  if (!covered || !covered->gaps.empty()) return false;
  const bool covers_start = !query.has_start() || covered->from <= query.from;
  const bool covers_now = covered->to >= now;
  return covers_start && covers_now && unread.empty() && !why_present_unknown;
}

std::string as_text(const HistoryReport& report, bool is_wide) {
  std::string text;
  std::vector<std::string> lines;
  if (report.rows.empty() && (report.changes.empty() || report.query.is_summary)) {
    lines.push_back(nothing_found(report));
  } else if (report.query.is_summary) {
    const UseSummary use = summarize(report);
    if (use.peak) text += table_of_levels(use.levels) + "\n";
    add_use(lines, use);
    add_unmeasured(lines, report, use);
  } else {
    if (!report.changes.empty()) text += table_of_changes(report.changes) + "\n";
    if (!report.rows.empty()) text += table_of_claims(report, is_wide) + "\n";
    if (report.query.is_moment())
      lines.push_back(fmt::format("This is the state at {}.", kube::to_rfc3339(report.query.from)));
  }
  add_waits(lines, report);
  if (report.covered) {
    add_covered(lines, report, *report.covered);
  } else {
    lines.emplace_back("The history covers no time: it has no numbered line of this kind.");
  }
  if (report.dropped > 0)
    lines.push_back(fmt::format("The operator dropped {} of its log, because the reader of the log was too slow.",
                                count_of(static_cast<std::size_t>(report.dropped), "line")));
  if (report.why_stored_unread)
    lines.push_back(fmt::format(
        "The history that is stored in the cluster was not read, so this shows only what the operator's log has: {}.",
        *report.why_stored_unread));
  for (const std::string& unread : report.unread) lines.push_back(fmt::format("Not read: {}.", unread));
  if (report.why_present_unknown && report.query.kind->mode == core::Mode::granted)
    lines.push_back(fmt::format("Present holders are unknown, so one that is older than the log may be missing: {}.",
                                *report.why_present_unknown));
  for (const std::string& line : lines) text += kube::visible(line) + "\n";
  return text;
}

json as_json(const HistoryReport& report) {
  json all = {{"kind", core::history_name(*report.query.kind)},
              {"object", kube::to_string(report.query.object)},
              {"waits", json_of_waits(report)},
              {"coverage", json_of_coverage(report)}};
  if (report.query.is_summary) {
    all["summary"] = json_of_use(summarize(report));
    return all;
  }
  for (const char* list : {"holds", "notGranted", "events"}) all[list] = json::array();
  for (const HistoryRow& row : report.rows)
    all[row.line.granted_at ? "holds" : "notGranted"].push_back(json_of_row(row));
  for (const core::HistoryLine& line : report.changes) {
    json event = fields_of(line);
    event["event"] = to_string(line.event);
    put_time(event, "at", line.at);
    all["events"].push_back(std::move(event));
  }
  return all;
}

}  // namespace konductor::kondctl
