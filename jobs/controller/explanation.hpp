#pragma once

#include "core/model/plan.hpp"
#include "core/model/reasons.hpp"
#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/controller/next_step.hpp"

#include <optional>
#include <string_view>
#include <vector>

namespace konductor::jobs {

/// Tells users why a workload waits, or what is wrong.
struct Explanation {
  std::optional<core::PlanEvent> event = {};
  std::optional<core::PlanEvent> late_warning = {};  // replaces `event` after MachineSettings::warn_after
  std::string progress = {};                         // appended to the message; it may change without a new Event
  const Requirement* requirement = nullptr;          // the unmet requirement; points into the Requirements
  std::string cause = {};  // the primitive's own message, by which metrics group blocked workloads
  std::optional<kube::WallTime> changes_at = {};  // when the explanation changes without any event
  bool ends_workload = false;                     // the workload is about to be failed because of `event`

  [[nodiscard]] bool is_warning() const { return event && event->warning; }
  [[nodiscard]] bool has_reason(std::string_view reason) const { return event && event->reason == reason; }
};

/// Explains the workload's state. The same state always gives the same message, so that each is published once.
[[nodiscard]] Explanation explain(const Workload& workload, const Claims& claims, const Requirements& requirements,
                                  const StepContext& context = {});

/// Returns the Warning for a workload that waits for itself, through the workloads of `cycle`.
[[nodiscard]] core::PlanEvent deadlock_event(const Workload& workload, const std::vector<std::string>& cycle);

/// Returns Warnings that do not block the workload, such as about annotations that have no effect.
[[nodiscard]] std::vector<core::PlanEvent> warnings_about(const Workload& workload, const Requirements& requirements);

[[nodiscard]] core::PlanEvent start_event(const Claims& claims);

}  // namespace konductor::jobs
