#pragma once

#include "core/history/history_line.hpp"
#include "kondctl/history/coverage.hpp"
#include "kondctl/history/query.hpp"
#include "kondctl/history/report.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

namespace konductor::kondctl {

/// The object's current claims, as the API server listed them before the logs were read.
struct PresentClaims {
  kube::WallTime at{};
  std::vector<core::Claim> claims;
  std::optional<std::string> why_unknown;      // why `claims` may lack holders
  std::optional<kube::WallTime> created = {};  // of the object; absent if it is gone or was not read
};

/// Builds the report of `kondctl history` from the operator's log lines, which may come in any order and more than
/// once. A holder has two lines: its grant and its end. Call add() for each line, end_log() after each log, and then
/// report(). Memory holds the claims of the report, and earlier claims whose other line may still come.
class HistoryCollector {
 public:
  static constexpr std::size_t max_rows = 200'000;

  explicit HistoryCollector(HistoryQuery query);

  void add(core::HistoryLine&& line);
  /// Call this after each log. `is_live`: it was read to its end, and its container still runs.
  void end_log(bool is_live);
  /// Returns whether the report has grown beyond max_rows. Further lines are then ignored.
  [[nodiscard]] bool is_too_large() const;
  /// Returns whether add() was called, even with a line about another kind.
  [[nodiscard]] bool has_lines() const { return has_lines_; }

  /// `unread` has a sentence for each log that could not be read.
  [[nodiscard]] HistoryReport report(const PresentClaims& present, std::vector<std::string> unread) &&;

 private:
  /// What was seen of a claim. Once it has its grant and its end, it can be forgotten unless a line may repeat.
  struct LinesSeen {
    bool has_grant = false;
    bool may_repeat = false;
  };
  struct Collected {
    HistoryRow row;
    LinesSeen seen;
    std::optional<kube::WallTime> grant_logged_at;
  };

  void add_claim(core::HistoryLine&& line, bool may_repeat);
  void add_earlier(const std::string& uid, LinesSeen seen);
  void add_change(core::HistoryLine&& line);
  void add_present(const PresentClaims& present, HistoryReport& report);
  [[nodiscard]] bool matches_holder(const core::HistoryLine& line) const;

  const HistoryQuery query_;
  const std::string kind_;
  const std::string object_;
  Coverage coverage_;                         // which time the lines cover
  std::string last_recording_;                // the last series of numbered lines in the log that is being read
  std::vector<std::string> live_recordings_;  // the last series of each log that is still being written
  std::unordered_map<std::string, Collected> claims_;   // by UID
  std::unordered_map<std::string, LinesSeen> earlier_;  // claims that ended before the query's time range
  std::deque<std::string> forgettable_;                 // keys of `earlier_` with a grant, oldest first
  std::vector<core::HistoryLine> changes_;              // the object opened, closed or failed
  std::optional<core::HistoryLine> change_before_;      // the last change before the query's time range
  std::map<kube::WallTime, std::int64_t> dropped_;      // how many lines an operator reported as dropped, by time
  std::set<std::string> namesakes_;                     // objects of the same name in other namespaces
  bool has_lines_ = false;
  bool is_mentioned_ = false;
};

}  // namespace konductor::kondctl
