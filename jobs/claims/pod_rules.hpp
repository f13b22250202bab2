#pragma once

#include "core/model/plan.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/workloads/workload.hpp"

#include <optional>
#include <string>
#include <vector>

/// A Pod cannot wait for all that a Job can: this program never ends a Pod, and renews no claim that a Pod holds.
namespace konductor::jobs {

/// The reason of an Event about a Pod whose primitive grants only for a TTL.
inline constexpr const char* needs_renewal = "NeedsRenewal";
/// Ends the message about a wrong scheduling gate.
inline constexpr const char* gates_are_final = "Scheduling gates cannot be changed, so create the Pod again";

/// Returns requirements_of() a Pod that asks for nothing, whatever its gates name: they are open, one has a misspelled
/// domain, or people have stopped the Pod. Returns nothing for other Pods.
[[nodiscard]] std::optional<Requirements> needs_of_idle_pod(const Workload& pod);

/// Returns why the Pod cannot have these needs on these terms, and what to write instead. Empty if it can.
[[nodiscard]] std::string why_pod_cannot_have(const Workload& pod, const std::vector<Requirement>& needs,
                                              const WaitOptions& options);

/// Returns nothing unless the Pod has a gate of another controller that is none of WorkloadType::later_gates. It asks
/// for nothing meanwhile: that controller may wait for the end of a Pod which waits for the same grant.
[[nodiscard]] std::optional<core::PlanEvent> other_gates_event(const Workload& pod);
/// For readers that do not know the flags of `konductor pods`: takes the later gates from a gated Pod. Those are the
/// gates of other controllers that its waiting_annotation does not name.
void hide_later_gates(Workload& pod);

/// Returns a Warning if a scheduler may start the Pod only together with others, which may wait for what it holds.
[[nodiscard]] std::optional<core::PlanEvent> pod_group_event(const Workload& pod,
                                                             const std::vector<Requirement>& needs);

[[nodiscard]] core::PlanEvent needs_renewal_event(const Requirement& need);

}  // namespace konductor::jobs
