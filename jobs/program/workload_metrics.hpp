#pragma once

#include "jobs/controller/workload_machine.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace konductor::jobs {

/// The numbers that `konductor jobs` and `konductor pods` serve at /metrics.
struct WorkloadMetrics {
  std::size_t waiting = 0;                     // suspended workloads that wait for something
  std::size_t holding = 0;                     // workloads that hold a grant
  std::vector<BlockedWorkloads> blocked = {};  // empty if another replica leads
  std::vector<PendingHolder> pending = {};     // empty if another replica leads
  kube::WallTime now = {};
  std::size_t max_named = 1000;  // series that name an object, in each metric; all others are added up
};

[[nodiscard]] WorkloadMetrics collect_metrics(const WorkloadMachine& machine, kube::WallTime now);

/// Writes the metrics of the program that serves this type, in Prometheus' text exposition format 0.0.4.
[[nodiscard]] std::string render(const WorkloadType& type, const WorkloadMetrics& numbers, bool leading, bool synced);

}  // namespace konductor::jobs
