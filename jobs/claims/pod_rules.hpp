#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/claims/requirements.hpp"

#include <optional>
#include <string>
#include <vector>

/// The restrictions on the requirements of Pods. This controller never ends a Pod, and never renews a Pod's grant.
namespace konductor::jobs {

/// Ends the message about a wrong scheduling gate.
inline constexpr const char* gates_are_final = "Scheduling gates cannot be changed, so create the Pod again";

/// Returns empty Requirements if the Pod must ask for nothing: its gates are open, a gate has a misspelled domain, or
/// it has the stop_annotation. Returns nothing for all other Pods.
[[nodiscard]] std::optional<Requirements> requirements_of_idle_pod(const Workload& pod);

[[nodiscard]] std::string explain_malformed_label(const Workload& pod);

/// If the Pod cannot have these requirements and options, returns why, and what to write instead.
[[nodiscard]] std::optional<std::string> find_pod_requirement_problem(const Workload& pod,
                                                                      const std::vector<Requirement>& requirements,
                                                                      const WaitOptions& options);

/// A "later gate" is a scheduling gate that another controller opens after ours; flags of `konductor pods` name them.
/// Returns an Event if the Pod has any other foreign gate. Such a Pod asks for nothing yet: that controller may be
/// waiting for the end of another Pod, which needs the same grant.
[[nodiscard]] std::optional<core::PlanEvent> other_gates_event(const Workload& pod);
/// Removes the later gates from a gated Pod, for callers that do not know those flags. The waiting_annotation names the
/// foreign gates that block the Pod, so all other foreign gates are later gates.
void hide_later_gates(Workload& pod);

/// Returns a Warning if a scheduler may start the Pod only together with others, which may wait for what it holds.
[[nodiscard]] std::optional<core::PlanEvent> pod_group_event(const Workload& pod,
                                                             const std::vector<Requirement>& requirements);

[[nodiscard]] core::PlanEvent needs_renewal_event(const Requirement& requirement);

/// Returns a Warning if the Pod is a replica of a service, and waits for a primitive that is closed.
[[nodiscard]] std::optional<core::PlanEvent> waiting_replica_event(const Workload& pod,
                                                                   const std::vector<Requirement>& requirements);

}  // namespace konductor::jobs
