#pragma once

#include "jobs/workloads/workload.hpp"
#include "kube/values/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace konductor::jobs {

/// The pending timeout of a Job that must never be failed for a slow start.
inline constexpr kube::Duration no_pending_timeout = kube::Duration::max();

/// How a workload waits, as set by its annotations.
struct WaitOptions {
  std::optional<std::int64_t> priority;       // of its claims; absent: the default of each primitive
  std::optional<kube::Duration> timeout;      // the workload fails after waiting this long
  std::optional<bool> fails_with_dependency;  // absent: true only for a list of dependencies in an annotation
  bool keeps_replacement_policy = false;      // the Job controller may replace a Pod that is still terminating
  bool ends_when_replaced = false;            // cancel the running workload if newer work supersedes it
  /// A started Job fails if no container starts within this time. Absent: the default of `konductor jobs` applies.
  std::optional<kube::Duration> pending_timeout = {};
  bool stops_at_closing = false;  // suspend the running Job when one of its primitives closes
  // Only for Pods.
  bool holds_until_ready = false;                    // the Pod releases its grants when it is ready
  std::optional<kube::Duration> ready_timeout = {};  // it also releases them this long after its gates opened

  /// Returns whether the workload must start now or fail.
  [[nodiscard]] bool forbids_waiting() const { return timeout == kube::Duration{0}; }
  /// Returns whether the workload has a timeout that does not count the time in which a primitive is closed.
  [[nodiscard]] bool counts_only_open_time() const { return stops_at_closing && timeout > kube::Duration{0}; }
};

/// Parses a duration or "never", in any letter case. The error has only advice, such as "write a duration ...".
[[nodiscard]] Result<kube::Duration> parse_pending_timeout(std::string_view text);

struct ParsedWaitOptions {
  WaitOptions options;               // from the valid annotations, because a running Pod must still give its grant back
  std::optional<std::string> error;  // about the first invalid annotation; a message for users
};
[[nodiscard]] ParsedWaitOptions wait_options_of(const Workload& workload);

}  // namespace konductor::jobs
