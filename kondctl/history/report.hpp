#pragma once

#include "core/history/history_line.hpp"
#include "kondctl/history/coverage.hpp"
#include "kondctl/history/query.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// One claim in the report. The claim was granted if its line has `granted_at`.
struct HistoryRow {
  enum class State { unknown, holds, consumed, ended };  // `unknown`: no end is logged
  State state = State::unknown;
  core::HistoryLine line;  // `at` is its end, or the present for a claim that holds
  // Only for `unknown`: the claim still held at `ended_after`, and was gone at `ended_before`.
  std::optional<kube::WallTime> ended_after = {};
  std::optional<kube::WallTime> ended_before = {};
  std::optional<kube::WallTime> grant_logged_at = {};  // the earliest time of a line about its grant
};

/// The result of `kondctl history`: the claims and changes of one object, and which time the logs cover.
struct HistoryReport {
  HistoryQuery query;
  std::vector<HistoryRow> rows;             // by the time of the grant, or else of the end
  std::vector<core::HistoryLine> changes;   // when the object opened, closed or failed
  std::vector<kube::Duration> waiting_now;  // how long each waiting claim has waited
  std::optional<CoveredTime> covered;       // omits the gaps before the time range of the query
  kube::WallTime now{};
  std::optional<kube::WallTime> created;           // of the object that has this name now, if known
  std::optional<std::string> why_present_unknown;  // why `rows` may lack present holders
  std::vector<std::string> unread;                 // a sentence for each log that could not be read
  bool has_stored_history = false;                 // the HistoryChunks were listed
  std::optional<std::string> why_stored_unread;    // absent with --from, which reads no chunks
  std::int64_t dropped = 0;                        // lines of any kind that the operators have reported as dropped
  bool is_mentioned = false;                       // some line names the object, even outside the time range
  std::vector<std::string> namesakes;              // some objects of this kind and name in other namespaces

  /// Returns whether no holder can be missing. A gap after the query's time range counts too: it may hide the end of a
  /// claim whose grant is older than the log.
  [[nodiscard]] bool is_complete() const;
};

/// Shows the claims, or their summary if the query asks for it.
[[nodiscard]] std::string as_text(const HistoryReport& report, bool is_wide);
/// The fields are a public interface: see docs/reference/formats.md.
[[nodiscard]] nlohmann::json as_json(const HistoryReport& report);

[[nodiscard]] std::string namespace_of_claim(const core::HistoryLine& line);

}  // namespace konductor::kondctl
