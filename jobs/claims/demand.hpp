#pragma once

#include "jobs/claims/managed_claim.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/claims/wait_queues.hpp"
#include "jobs/workloads/workload.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// In which of the WaitQueues a Job stands.
namespace konductor::jobs {

/// Returns a text that is equal for Jobs that ask for the same held grants.
[[nodiscard]] std::string queue_of(const Workload& job, const Requirements& needs);
/// Returns nothing unless the Job needs several grants, lacks one of them, and waits for nothing else.
[[nodiscard]] std::optional<Demand> demand_of(const Workload* job, const std::vector<KeptClaim>& claims,
                                              const Requirements& needs);

/// Like queue_of(), but the consumed grants must be the same too.
[[nodiscard]] std::string throttled_queue_of(const Workload& job, const Requirements& needs);
/// Returns nothing unless the Job needs both held and consumed grants, and waits for nothing else.
[[nodiscard]] std::optional<Demand> throttled_demand_of(const Workload* job, const std::vector<KeptClaim>& claims,
                                                        const Requirements& needs);

/// Returns the value of the gave_back_annotation.
[[nodiscard]] std::int64_t times_given_back(const Workload& job);

}  // namespace konductor::jobs
