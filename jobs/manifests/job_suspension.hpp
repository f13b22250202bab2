#pragma once

#include "jobs/workloads/workload_type.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace konductor::jobs {

inline constexpr const char* suspend_policy = "konductor-jobs-suspend";  // of Jobs; other types add a suffix

/// Returns the mutating admission policies of this type, and their bindings. They suspend a new object that has a label
/// of Konductor, and keep a started one running if its manifest is applied again. Those of Jobs also cover CronJobs.
/// Those of another type act only while its job_guards() are installed, which means that `konductor jobs` serves it.
std::vector<nlohmann::json> job_suspension(const WorkloadType& type);

}  // namespace konductor::jobs
