#pragma once

#include "kube/client/clock.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

/// Decides how long a host waits for a plugin's child process, and how often it starts one.
namespace konductor::core {

/// What the kernel says about a process.
struct ProcessSample {
  char state = '?';       // as `ps` shows it; '?': unknown
  kube::Duration used{};  // processor time since its start
};

/// Reads the text of /proc/PID/stat. The state is unknown if it cannot.
ProcessSample parse_process_stat(std::string_view stat, std::int64_t ticks_per_second);

/// Judges a child that does not answer. It counts the slices of time that the host has waited, and reads no clock. So a
/// host that was suspended, or got no processor, blames no plugin for it.
class Patience {
 public:
  static constexpr std::chrono::milliseconds slice{100};
  static constexpr std::chrono::seconds sleep_limit{4};
  static constexpr std::chrono::seconds stop_limit{3};    // of a child that somebody has suspended
  static constexpr std::chrono::seconds total_limit{30};  // of a child that waits for the processor or the disk

  enum class Finding {
    none,      // wait for another slice
    computes,  // it has used more than decide_limit of processor time
    sleeps,
    ended,
    stalled  // it cannot run, which is no fault of the plugin
  };

  /// Call this after each slice in which nothing has happened.
  Finding after_slice(const ProcessSample& sample);

 private:
  std::optional<kube::Duration> used_before_;  // by the first sample, because most calls end without any
  kube::Duration waited_{};
  kube::Duration slept_{};
  kube::Duration stopped_{};
};

/// Limits the starts of one plugin's child, because all other kinds wait during a start.
class StartBudget {
 public:
  static constexpr std::chrono::milliseconds per_start{250};
  static constexpr std::chrono::seconds burst{2};

  [[nodiscard]] bool allows(kube::MonoTime now) const { return paid_at_ <= now + burst; }
  void note_start(kube::MonoTime now);
  /// Call this after a decision that got no answer. Slow failures then take about a fifth of the host's time at most.
  void note_failure(kube::MonoTime began, kube::MonoTime now);

 private:
  kube::MonoTime paid_at_ = kube::MonoTime::min();  // from then on nothing of the past counts
};

}  // namespace konductor::core
