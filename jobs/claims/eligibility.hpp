#pragma once

#include "core/model/plan.hpp"
#include "jobs/workloads/workload.hpp"

#include <optional>
#include <string>

/// Whether a Job can wait at all, whatever it waits for.
namespace konductor::jobs {

/// Returns nothing unless Kueue's label or annotation keeps the Job from asking. An Event without a reason says
/// nothing.
[[nodiscard]] std::optional<core::PlanEvent> kueue_event(const Workload& job, bool has_our_label);

/// Returns why the Job's place could not be freed when it ends, or an empty text.
[[nodiscard]] std::string why_it_cannot_wait(const Workload& job);

/// Returns why the Job's Pods cannot get the value of a grant, or an empty text.
[[nodiscard]] std::string why_pods_cannot_be_told(const Workload& job);

}  // namespace konductor::jobs
