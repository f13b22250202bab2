#pragma once

#include "core/history/history_line.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// A time range in which grants and ends may have happened that the log does not show.
struct LogGap {
  enum class Cause { lines_missing, log_ends, shutdown, no_leader, not_watching };
  kube::WallTime from{};
  kube::WallTime to{};
  Cause cause = Cause::log_ends;
  std::int64_t lines = 0;  // only for lines_missing
};

/// The time range that the logs cover, and its gaps.
struct CoveredTime {
  kube::WallTime from{};
  kube::WallTime to{};
  bool has_first_line = false;  // false: the operator has logged earlier lines
  std::vector<LogGap> gaps;     // oldest first
};

/// Computes which time the log lines of one kind cover. Lines with consecutive numbers form a run, and cover the time
/// between them. Lines may come in any order, and repeat.
class Coverage {
 public:
  enum class Seen { first, again, unsure };  // `unsure`: the line has no number, or there are too many gaps to note it

  Seen add(const core::HistoryLine& line);
  /// Extends a recording to `now`, if it has not stopped and has a line from the time `active` or later.
  void extend(const std::string& recording, kube::WallTime active, kube::WallTime now);
  /// Returns nothing if no line had a number.
  [[nodiscard]] std::optional<CoveredTime> covered() const;

 private:
  struct Run {
    std::int64_t last = 0;  // number of the last line
    kube::WallTime from{};
    kube::WallTime to{};
    LogGap::Cause end = LogGap::Cause::log_ends;
  };
  using Runs = std::map<std::int64_t, Run>;  // by their first number

  std::map<std::string, Runs> recordings_;
  std::size_t runs_ = 0;
};

}  // namespace konductor::kondctl
