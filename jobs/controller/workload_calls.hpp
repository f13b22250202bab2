#pragma once

#include "jobs/controller/outbox.hpp"
#include "jobs/controller/workload_view.hpp"

#include <functional>
#include <string>

namespace konductor::jobs {

// Requests whose answer is a Job. The view and the outbox must outlive them.

/// Returns the call for a write on the Job. It gives the answer to the view, and then calls `then`, if there is one.
[[nodiscard]] Call job_write_call(JobView& view, const Workload& job, std::function<void(kube::Now)> then = {});

/// Reads the Job of a claim, if the watch has not shown it. The view learns its state, or that it is gone.
void look_up_job(JobView& view, Outbox& outbox, const KeptClaim& claim);

/// Takes the error of a request about the Job. Returns it, unless it says that the Job is gone.
[[nodiscard]] Result<Answered> lose_job_if_gone(JobView& view, const std::string& key, const Error& error);

}  // namespace konductor::jobs
