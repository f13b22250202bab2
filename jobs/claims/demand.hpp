#pragma once

#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/claims/wait_queues.hpp"

#include <cstdint>
#include <optional>
#include <string>

/// Decides which queue of WaitQueues a workload joins.
namespace konductor::jobs {

/// Returns "KIND/NAMESPACE/NAME".
[[nodiscard]] std::string primitive_path(const Workload& workload, const Requirement& requirement);

/// Returns the name of the queue. It is equal for workloads of a namespace that ask for the same held grants.
[[nodiscard]] std::string queue_of(const Workload& workload, const Requirements& requirements);
/// Like queue_of(), but the consumed grants must be the same too.
[[nodiscard]] std::string throttled_queue_of(const Workload& workload, const Requirements& requirements);

// These functions are for a workload that waits. They leave Demand::since to the caller, and return nothing while the
// workload waits_outside().

/// Returns nothing unless the workload needs several held grants, and lacks one of them.
[[nodiscard]] std::optional<Demand> demand_of(const Workload& workload, const Claims& claims,
                                              const Requirements& requirements);
/// Returns nothing unless the workload needs both held and consumed grants.
[[nodiscard]] std::optional<Demand> throttled_demand_of(const Workload& workload, const Claims& claims,
                                                        const Requirements& requirements);
/// Returns nothing unless the workload has all its held grants, and all its consumed grants are of kinds that close.
[[nodiscard]] std::optional<Demand> start_demand_of(const Workload& workload, const Claims& claims,
                                                    const Requirements& requirements);

/// Returns how many grants the workload has given back since its last start, because it lacked another grant.
[[nodiscard]] std::int64_t times_given_back(const Workload& workload);

}  // namespace konductor::jobs
