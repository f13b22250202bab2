#pragma once

#include "jobs/controller/outbox.hpp"
#include "jobs/controller/workload_view.hpp"

#include <functional>
#include <string>

namespace konductor::jobs {

// Requests whose response is a workload. The view and the outbox must outlive them.

/// Returns the Call for a patch of the workload. On success it stores the response in the view, then calls `then`.
[[nodiscard]] Call patch_call(WorkloadView& view, const Workload& workload, std::function<void(kube::Now)> then = {});

/// Sends a GET for a claim's workload that the watch has not shown. The view then has its state, or knows it is gone.
void fetch_workload(WorkloadView& view, Outbox& outbox, const ManagedClaim& claim);

/// Marks the workload as deleted if the error is "not found". Returns any other error unchanged.
[[nodiscard]] Result<CallResult> mark_deleted_if_gone(WorkloadView& view, const std::string& key, const Error& error);

}  // namespace konductor::jobs
