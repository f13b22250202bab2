#pragma once

#include "jobs/workloads/workload.hpp"
#include "kube/values/time.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::jobs {

/// How a workload waits, as set by its annotations.
struct WaitOptions {
  std::optional<std::int64_t> priority;       // of its claims; absent: the default of each primitive
  std::optional<kube::Duration> timeout;      // the workload fails after waiting this long
  std::optional<bool> fails_with_dependency;  // absent: true only for a list of dependencies in an annotation
  bool keeps_replacement_policy = false;      // the Job controller may replace a Pod that is still terminating
  bool ends_when_replaced = false;            // cancel the running workload if newer work supersedes it
  // Only for Pods.
  bool holds_until_ready = false;                    // the Pod releases its grants when it is ready
  std::optional<kube::Duration> ready_timeout = {};  // it also releases them this long after its gates opened
};

struct ParsedWaitOptions {
  WaitOptions options;  // from the valid annotations, because a running Pod must still give its grant back
  std::string error;    // about the first invalid annotation; a message for users
};
[[nodiscard]] ParsedWaitOptions wait_options_of(const Workload& workload);

}  // namespace konductor::jobs
