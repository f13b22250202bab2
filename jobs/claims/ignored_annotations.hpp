#pragma once

#include "jobs/claims/requirements.hpp"

#include <string>
#include <vector>

namespace konductor::jobs {

/// Returns the keys of Konductor's annotations that have no effect with these requirements. For a Pod that includes
/// misspelled keys. For other workloads it includes labels and annotations that are spelled like a scheduling gate.
[[nodiscard]] std::vector<std::string> ignored_annotations(const Workload& workload, Kinds kinds,
                                                           const std::vector<Requirement>& requirements);

}  // namespace konductor::jobs
