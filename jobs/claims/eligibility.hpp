#pragma once

#include "core/model/plan.hpp"
#include "jobs/workloads/workload.hpp"

#include <optional>
#include <string>

/// Checks whether a workload can wait at all, whatever it waits for.
namespace konductor::jobs {

/// Returns nothing if Kueue's label and annotation let the workload ask for claims. Otherwise returns the Event to
/// publish, which has an empty reason if there is nothing to report. `has_our_label`: it has a label of Konductor.
[[nodiscard]] std::optional<core::PlanEvent> kueue_event(const Workload& workload, bool has_our_label);

/// Returns why Konductor could not tell when the workload's Pods have ended, or an empty string.
[[nodiscard]] std::string why_it_cannot_wait(const Workload& workload);

/// Returns why the value of a grant cannot be written into the workload's Pod template, or an empty string.
[[nodiscard]] std::string why_cannot_annotate_pods(const Workload& workload);

}  // namespace konductor::jobs
