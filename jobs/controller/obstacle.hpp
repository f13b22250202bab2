#pragma once

#include "jobs/controller/explanation.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/time.hpp"

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::jobs {

/// Why a workload is blocked, for the metrics and alerts. Workloads with the same root cause have equal obstacles.
struct Obstacle {
  // The values of `cause`. Alerts select by them.
  static constexpr std::string_view not_found = "NotFound";
  static constexpr std::string_view failed = "Failed";
  static constexpr std::string_view deadlock = "Deadlock";
  static constexpr std::string_view other = "Other";
  static constexpr std::string_view closed = "Closed";  // no error: the workload's own primitive is not open yet

  std::string_view cause;
  std::string reason = {};  // of the Event
  std::string kind = {};    // kind of the object at fault; empty: the workload itself is at fault
  kube::NamespacedName object = {};
  std::string detail = {};  // without `kind`: an opaque string that tells causes apart

  auto operator<=>(const Obstacle&) const = default;
};

/// Returns nothing if the workload only waits in a queue. `cycle` is its dependency cycle, if it is in one.
[[nodiscard]] std::optional<Obstacle> obstacle_of(const Workload& workload, const Explanation& explanation,
                                                  const std::vector<std::string>& cycle = {});

struct WaitingWorkload {
  const Workload* workload = nullptr;
  std::optional<Obstacle> obstacle = {};
  std::span<const std::string> awaited = {};  // names of the workloads that its own primitive waits for
  std::string refusal = {};                   // why the API server refuses its start
};

struct BlockedWorkloads {  // one cause, and the workloads that it keeps waiting
  Obstacle obstacle;       // always names an object: by default, the workload that has waited longest
  std::size_t count = 0;
  kube::WallTime since{};    // when the longest of these waits began
  std::string refusal = {};  // why that workload's start is refused, if that is the cause
};

/// Groups the workloads by obstacle. Leaves out a workload that only waits for another waiting workload. The result
/// alternates between namespaces, because the metrics name only the first causes.
[[nodiscard]] std::vector<BlockedWorkloads> by_root_cause(std::span<const WaitingWorkload> waiting);

}  // namespace konductor::jobs
