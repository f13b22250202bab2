#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

namespace konductor::jobs {

/// job_suspension() sets this on a CronJob. It tells job_guards() that the CronJob's Jobs will be suspended.
inline constexpr const char* suspends_jobs_annotation = "sync.konductor.io/suspends-jobs";

/// Velero gives this label to each object that it restores.
inline constexpr const char* restored_label = "velero.io/restore-name";

/// Returns the labels that make a Job wait.
std::vector<std::string> label_keys(std::span<const core::KindDeclaration> kinds);

std::string cel_is_labelled(const WorkloadType& type, const std::string& labels);

nlohmann::json cron_job_rule();  // matches creations and updates of CronJobs

/// Matches creations and updates of these types, and of CronJobs along with Jobs. A type need not be installed.
nlohmann::json workload_rules(std::span<const WorkloadType> types);

/// Returns the name of the type's admission policy, of its binding, and of its role.
std::string manifest_name(const WorkloadType& type);

/// Returns the admission policy for objects of this type that name a primitive of any kind, and its binding. It refuses
/// a start without grants, a change that would kill running Pods, and invalid units of these kinds.
std::vector<nlohmann::json> job_guards(std::span<const core::KindDeclaration> kinds, const WorkloadType& type);

/// Returns job_guards() for the objects with a label of one plugin. `kinds` are all kinds of that plugin.
std::vector<nlohmann::json> plugin_job_guards(std::span<const core::KindDeclaration> kinds, const WorkloadType& type);

}  // namespace konductor::jobs
