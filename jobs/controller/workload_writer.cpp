#include "jobs/controller/workload_writer.hpp"

#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_patches.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::jobs {

void WorkloadWriter::start(const Workload& job, const std::vector<KeptClaim>& claims, const WaitOptions& options,
                           kube::Now now) {
  for (const auto& claim : claims)
    if (!use_.claims.verify(job, claim)) return;
  use_.termination.on_start(job.key(), now.mono);
  const auto announce = [this, key = job.key()](kube::Now then) {
    if (const auto* known = use_.view.find(key)) use_.reporter.publish(key, start_event(known->claims), then);
  };
  Call call = job_write_call(use_.view, job, announce);
  call.take = [this, key = job.key(), take = call.take](Result<nlohmann::json> answer,
                                                        kube::Now then) -> Result<Answered> {
    if (answer || !is_refused_write(answer.error())) return take(std::move(answer), then);
    use_.starts.on_refused_start(key, answer.error(), then.mono);
    return Answered::undecided;
  };
  use_.outbox.send(std::move(call), start_workload(job, claims, options, now.server));
}

void WorkloadWriter::hold(const Workload& job) {
  use_.outbox.send(job_write_call(use_.view, job), hold_job(job));
}

void WorkloadWriter::spend(const Workload& job, const KeptClaim& claim, bool is_given_back) {
  if (!use_.claims.verify(job, claim)) return;
  const auto mark_unused = [this, key = job.key(), uid = claim.claim.metadata.uid](kube::Now) {
    use_.termination.on_unused(key, uid);
  };
  use_.outbox.send(job_write_call(use_.view, job, mark_unused), spend_claim(job, claim, is_given_back));
}

void WorkloadWriter::end(const Workload& job, const core::PlanEvent& reason, bool has_failed, kube::Now now) {
  if (use_.reporter.annotate(job, reason, now)) return;
  Call call = job_write_call(use_.view, job);
  call.doing = "end " + job.type->singular + " " + to_string(job.name);
  use_.outbox.send(std::move(call),
                   has_failed ? fail_job(job, reason, now.server) : complete_job(job, reason, now.server));
}

}  // namespace konductor::jobs
