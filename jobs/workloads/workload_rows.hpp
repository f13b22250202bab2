#pragma once

#include "jobs/workloads/workload_type.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::jobs {

/// Parses YAML in the format of workload_types.yaml, and appends its types to `earlier`. Each "row" describes one type.
/// Its `pods.through` may name a type in `earlier` or in `others`. An error names the row, its line and the cause.
[[nodiscard]] Result<std::vector<WorkloadType>> append_rows(std::vector<WorkloadType> earlier, const std::string& yaml,
                                                            std::span<const WorkloadType> others = {});

/// Returns the type with this kind or plural, with or without its group, in any letter case. Null if there is none.
[[nodiscard]] const WorkloadType* find_workload_type(std::string_view name, std::span<const WorkloadType> types);

}  // namespace konductor::jobs
