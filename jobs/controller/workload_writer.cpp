#include "jobs/controller/workload_writer.hpp"

#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_patches.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

// Two functions that look like queries can send the preparatory request: `claims.verify()` and `reporter.annotate()`.
namespace konductor::jobs {

void WorkloadWriter::start(const Workload& workload, const Claims& claims, const WaitOptions& options, kube::Now now) {
  for (const auto& claim : claims)
    if (!parts_.claims.verify(workload, claim)) return;
  parts_.termination.on_start(workload.key(), now.mono);
  const auto announce = [this, key = workload.key()](kube::Now then) {
    if (const auto* known = parts_.view.find(key)) parts_.reporter.publish(key, start_event(known->claims), then);
  };
  Call call = patch_call(parts_.view, workload, announce);
  call.handle = [this, workload, store_and_announce = call.handle, store = patch_call(parts_.view, workload).handle](
                    Result<nlohmann::json> response, kube::Now then) -> Result<CallResult> {
    if (!response && is_refused_write(response.error())) {
      parts_.starts.on_refused_start(workload.key(), response.error().detail, then.mono);
      return CallResult::undecided;
    }
    const auto undone = response ? undone_part_of_start(workload, *response) : std::nullopt;
    if (!undone) return store_and_announce(std::move(response), then);
    // The rest of the patch was written, so the view must show it. The Event `Started` would be wrong.
    parts_.starts.on_undone_start(workload.key(), *undone, then.mono);
    return store(std::move(response), then);
  };
  parts_.outbox.send(std::move(call), start_workload(workload, claims, options, now.server));
}

void WorkloadWriter::suspend(const Workload& workload) {
  parts_.outbox.send(patch_call(parts_.view, workload), suspend_workload(workload));
}

void WorkloadWriter::mark_spent(const Workload& workload, const ManagedClaim& claim, bool is_given_back) {
  if (!parts_.claims.verify(workload, claim)) return;
  const auto mark_unused = [this, key = workload.key(), uid = claim.claim.metadata.uid](kube::Now) {
    parts_.termination.on_unused(key, uid);
  };
  parts_.outbox.send(patch_call(parts_.view, workload, mark_unused), mark_claim_spent(workload, claim, is_given_back));
}

void WorkloadWriter::end(const Workload& workload, const std::optional<core::PlanEvent>& reason, bool has_failed,
                         kube::Now now) {
  if (parts_.reporter.annotate(workload, reason, now)) return;
  Call call = patch_call(parts_.view, workload);
  call.operation = fmt::format("end {} {}", workload.type->singular, to_string(workload.name));
  // Only a workload that is cancelled already has no reason, and its patch has no condition that would show one.
  const core::PlanEvent why = reason.value_or(core::PlanEvent{});
  if (has_failed)
    parts_.outbox.send(std::move(call), fail_workload(workload, why, now.server));
  else
    parts_.outbox.send(std::move(call), complete_job(workload, why, now.server));
}

void WorkloadWriter::fail_pending(const Workload& job, const core::PlanEvent& reason, kube::Now now) {
  Call call = patch_call(parts_.view, job, [this, key = job.key(), reason](kube::Now then) {
    parts_.reporter.publish_failure(key, reason, then);
  });
  call.operation = fmt::format("end {} {}", job.type->singular, to_string(job.name));
  parts_.outbox.send(std::move(call), fail_workload(job, reason, now.server));
}

}  // namespace konductor::jobs
