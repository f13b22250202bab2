#pragma once

#include "core/model/plan.hpp"
#include "jobs/workloads/workload.hpp"

#include <optional>
#include <string>

/// Checks whether a workload can wait at all, whatever it waits for.
namespace konductor::jobs {

/// Returns a value if Kueue's label or annotation keeps the workload from asking for claims. The value is the Event to
/// publish, or has an empty reason if there is nothing to report.
[[nodiscard]] std::optional<core::PlanEvent> kueue_event(const Workload& workload, bool has_our_label);

/// Returns why Konductor could not tell when the workload's Pods have ended, or an empty string.
[[nodiscard]] std::string why_it_cannot_wait(const Workload& workload);

/// Returns why the value of a grant cannot be written into the workload's Pod template, or an empty string.
[[nodiscard]] std::string why_cannot_annotate_pods(const Workload& workload);

}  // namespace konductor::jobs
