#pragma once

#include "model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <vector>

namespace konductor::host {

/// Returns the labels that make a Job wait.
std::vector<std::string> label_keys(std::span<const runtime::KindDeclaration> kinds);

/// Matches new and changed CronJobs, Jobs and other workloads. A rule about a type that the cluster lacks does no harm.
nlohmann::json all_workloads();

/// Returns the admission policy for Jobs and CronJobs that name a primitive of these kinds, and its binding. It refuses
/// Jobs that would start before they have what they ask for, and changes that would kill the Pods of a running Job.
std::vector<nlohmann::json> job_guards(std::span<const runtime::KindDeclaration> kinds);

/// Returns admission policies that set `spec.suspend` of such Jobs, so that people can leave it out. They need
/// Kubernetes 1.36.
std::vector<nlohmann::json> job_suspension(std::span<const runtime::KindDeclaration> kinds);

}  // namespace konductor::host
