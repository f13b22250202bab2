#pragma once

#include "jobs/controller/explanation.hpp"
#include "jobs/workloads/workload.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::jobs {

/// The cause of a Job's wait, if the operator's metrics may not show it. Jobs with one cause have equal obstacles.
struct Obstacle {
  // Alerts select by these causes.
  static constexpr std::string_view not_found = "NotFound";
  static constexpr std::string_view failed = "Failed";
  static constexpr std::string_view deadlock = "Deadlock";
  static constexpr std::string_view other = "Other";
  static constexpr std::string_view closed = "Closed";  // nothing is wrong: the Job's own primitive is not open yet

  std::string_view cause;
  std::string reason = {};
  std::string kind = {};  // of the object to look at; empty: look at the Job, and `object` has only its namespace
  kube::NamespacedName object = {};
  std::string detail = {};  // without a `kind`: tells causes apart. It is only compared

  auto operator<=>(const Obstacle&) const = default;
};

/// Absent if the Job just waits for its turn. `cycle` has the Jobs through which it waits for itself.
[[nodiscard]] std::optional<Obstacle> obstacle_of(const Workload& job, const Explanation& explanation,
                                                  const std::vector<std::string>& cycle = {});

struct WaitingJob {
  const Workload* job = nullptr;
  std::optional<Obstacle> obstacle = {};
  std::span<const std::string> awaited = {};  // names of the Jobs that its own primitive waits for
  std::string refusal = {};                   // of its start
};

/// One cause, and the Jobs that it keeps waiting.
struct BlockedJobs {
  Obstacle obstacle;  // always names an object: the Job that has waited longest, if no other
  std::size_t jobs = 0;
  kube::WallTime since{};    // when the longest of these waits began
  std::string refusal = {};  // of that Job's start, if that is the cause
};

/// Returns each cause once. A Job that only waits for another waiting Job is no cause, and is left out. The
/// namespaces of the Jobs take turns in the result, because the metrics name only the first causes.
[[nodiscard]] std::vector<BlockedJobs> by_root_cause(std::span<const WaitingJob> waiting);

}  // namespace konductor::jobs
