#pragma once

#include "jobs/workloads/workload_type.hpp"
#include "kube/client/view_event.hpp"
#include "kube/values/error.hpp"

#include <optional>
#include <string>
#include <vector>

namespace konductor::jobs {

/// Returns the types that --workloads and --workload-types turn on, after those that are always on. Reads the files.
Result<std::vector<WorkloadType>> read_workload_types(const std::vector<std::string>& built_in,
                                                      const std::vector<std::string>& paths);

/// Prepares an event of the type's watch for the log. If the type is missing or forbidden, the message says what to do,
/// and is the same for each attempt. Returns nothing if a type is missing that is on only by default.
std::optional<kube::ViewEvent> with_advice(kube::ViewEvent event, const WorkloadType& type);

}  // namespace konductor::jobs
