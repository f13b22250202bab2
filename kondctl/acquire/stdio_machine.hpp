#pragma once

#include "kondctl/acquire/run_machine.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace konductor::kondctl {

/// The work of the parent process has ended, or the parent itself has.
struct WorkEnded {
  bool succeeded = false;
};
using StdioEvent = std::variant<TimeCame, ClaimRenewed, ClaimLost, WorkEnded>;

/// What the parent is told about a claim that was granted. docs/stdio.md has the format.
struct Notice {
  enum class Event { granted, renewed, revoking, lost };
  Event event = Event::granted;
  std::optional<MonoTime> stop_at;  // the work must begin to stop then; absent: now
  MonoTime deadline;                // the work must have ended then
  std::string message;
};

struct StdioStep {
  std::vector<Notice> notices;
  std::optional<MonoTime> guard_at;  // the guard signals the parent then, unless it gets another time
  bool is_overdue = false;           // set once: the deadline has come, and the work has not ended
  std::optional<ReleaseClaim> release;
  std::optional<MonoTime> wake_at;  // send TimeCame at this time
};

/// Holds a claim for work in another process, and says when that work must stop. The times are those of RunMachine.
/// It releases the claim only when the work has ended, because nothing here can prove that earlier.
class StdioMachine {
 public:
  /// The claim is lost at `lost_at`, unless it is renewed. `ttl` is its TTL.
  StdioMachine(RunSettings settings, Duration ttl, MonoTime lost_at);

  [[nodiscard]] StdioStep resume(const StdioEvent& event, MonoTime now);
  /// Returns why the work was told to stop. Empty if it was not.
  [[nodiscard]] const std::string& loss() const { return loss_; }

 private:
  enum class Stage { starting, holding, revoking, lost, overdue, ended };

  void on(const TimeCame&) {}
  void on(const ClaimRenewed& event);
  void on(const ClaimLost& event);
  void on(const WorkEnded& event);

  void announce(Notice::Event event);
  void stop(Stage stage, const std::string& why, MonoTime deadline);
  void look_at_clock();
  [[nodiscard]] std::optional<MonoTime> next_time() const;
  [[nodiscard]] StopTimes times_before(MonoTime end) const { return stop_times(end, ttl_, settings_.stop_grace); }

  RunSettings settings_;
  Duration ttl_;
  MonoTime lost_at_;
  Stage stage_ = Stage::starting;
  MonoTime deadline_ = MonoTime::max();  // of work that was told to stop
  std::string loss_;
  StdioStep step_;
  MonoTime now_;
};

}  // namespace konductor::kondctl
