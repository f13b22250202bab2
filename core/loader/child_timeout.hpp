#pragma once

#include "kube/client/clock.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

/// Limits how long the host waits for a plugin's child process, and how often it restarts that process.
namespace konductor::core {

/// What the kernel says about a process.
struct ProcessSample {
  char state = '?';       // as `ps` shows it; '?': unknown
  kube::Duration used{};  // processor time since its start
};

/// Parses /proc/PID/stat. The state is '?' if the text is malformed.
ProcessSample parse_process_stat(std::string_view stat, std::int64_t ticks_per_second);

/// Decides when to give up on a child that does not respond. It counts the poll slices that the host has waited, and
/// reads no clock. So a host that was itself suspended or starved does not blame the plugin.
class ChildTimeout {
 public:
  static constexpr std::chrono::milliseconds slice{100};
  static constexpr std::chrono::seconds sleep_limit{4};
  static constexpr std::chrono::seconds stop_limit{3};    // for a child that a signal has stopped
  static constexpr std::chrono::seconds total_limit{30};  // for a child that waits for the CPU or the disk

  enum class Finding {
    none,      // wait for another slice
    computes,  // the child has used more than decide_limit of CPU time
    sleeps,    // the child has been blocked for sleep_limit
    ended,
    stalled  // the child cannot run, which is not the plugin's fault
  };

  Finding after_slice(const ProcessSample& sample);  // call this after each slice in which nothing has happened

 private:
  std::optional<kube::Duration> used_before_;  // CPU time at the first sample; most calls end without any sample
  kube::Duration waited_{};
  kube::Duration slept_{};
  kube::Duration stopped_{};
};

/// A token bucket for the starts of one plugin's child, because all other kinds wait during a start.
class RestartBudget {
 public:
  static constexpr std::chrono::milliseconds per_start{250};
  static constexpr std::chrono::seconds burst{2};

  [[nodiscard]] bool allows(kube::MonoTime now) const { return full_at_ <= now + burst; }
  void note_start(kube::MonoTime now);
  /// Charges four times the duration of a failed decision, so that failures take at most a fifth of the host's time.
  void note_failure(kube::MonoTime began, kube::MonoTime now);

 private:
  kube::MonoTime full_at_ = kube::MonoTime::min();  // when the restart budget is full again
};

}  // namespace konductor::core
