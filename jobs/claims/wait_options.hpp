#pragma once

#include "jobs/workloads/workload.hpp"
#include "kube/values/time.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace konductor::jobs {

/// How a Job wants to wait, by its annotations.
struct WaitOptions {
  std::optional<std::int64_t> priority;     // of its claims; absent: the default of each primitive
  std::optional<kube::Duration> timeout;    // the Job fails when it has waited so long
  std::optional<bool> fails_with_its_need;  // absent: only if the primitive was made for the Job
  bool keeps_replacement_policy = false;    // the Job controller may replace a Pod that is still terminating
  bool ends_when_replaced = false;          // it is ended while it runs, if newer work asks it to leave
  // Only Pods have these.
  bool holds_until_ready = false;
  std::optional<kube::Duration> ready_timeout = {};
};

struct ReadTerms {
  WaitOptions options;  // of the annotations that are right: a running Pod must still give its grant back
  std::string error;    // the first one, as a message for people
};
[[nodiscard]] ReadTerms wait_options_of(const Workload& job);

}  // namespace konductor::jobs
