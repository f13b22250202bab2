#pragma once

#include "jobs/workloads/workload_type.hpp"
#include "kube/values/error.hpp"

#include <span>
#include <string>
#include <vector>

namespace konductor::jobs {

[[nodiscard]] std::span<const WorkloadType> built_in_types();  // returns the rows of workload_types.yaml

/// Returns the built-in types that are always on. The first one is the batch/v1 Job.
[[nodiscard]] std::span<const WorkloadType> default_types();

[[nodiscard]] bool is_always_on(const WorkloadType& type);

struct TypeFile {    // a file of --workload-types, which defines more types
  std::string name;  // for messages
  std::string text;
};

inline constexpr std::size_t max_type_file_bytes = std::size_t{256} * 1024;

/// Returns default_types(), then the built-in types that `names` turns on, then the types in `files`. Each element of
/// `names` is a list for split_list(). An error names the file, the row and the cause.
[[nodiscard]] Result<std::vector<WorkloadType>> enabled_types(std::span<const std::string> names,
                                                              std::span<const TypeFile> files);

}  // namespace konductor::jobs
