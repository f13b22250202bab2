#pragma once

#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"

#include <optional>
#include <string>

/// Checks whether a workload can wait at all, whatever it waits for.
namespace konductor::jobs {

/// Returns nothing if Kueue's label and annotation let the workload ask for claims. Otherwise returns empty
/// Requirements, with an Event if something is wrong. `has_our_label`: it has a label of Konductor.
[[nodiscard]] std::optional<Requirements> requirements_left_to_kueue(const Workload& workload, bool has_our_label);

/// If Konductor could not tell when the workload's Pods have ended, returns why.
[[nodiscard]] std::optional<std::string> find_reason_not_to_wait(const Workload& workload);

/// If the value of a grant cannot be written into the workload's Pod template, returns why.
[[nodiscard]] std::optional<std::string> find_pod_annotation_problem(const Workload& workload);

}  // namespace konductor::jobs
