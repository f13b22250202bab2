#pragma once

#include "jobs/controller/claim_acquirer.hpp"
#include "jobs/controller/reporter.hpp"
#include "jobs/controller/start_check.hpp"
#include "jobs/controller/termination_check.hpp"

#include <vector>

namespace konductor::jobs {

/// Starts a Job, holds it back, and ends one that waits in vain. Each function is one step, and sends one request.
class WorkloadWriter {
 public:
  struct Uses {
    JobView& view;
    Outbox& outbox;
    ClaimAcquirer& claims;
    TerminationCheck& termination;
    Reporter& reporter;
    StartCheck& starts;
  };
  explicit WorkloadWriter(const Uses& uses) : use_(uses) {}

  /// Confirms each claim first.
  void start(const Workload& job, const std::vector<KeptClaim>& claims, const WaitOptions& options, kube::Now now);
  void hold(const Workload& job);
  /// Marks the claim on the Job, so that no replica starts the Job with it. Confirms the claim first.
  void spend(const Workload& job, const KeptClaim& claim, bool is_given_back);
  /// Writes the reason into the waiting_annotation first.
  void end(const Workload& job, const core::PlanEvent& reason, bool has_failed, kube::Now now);

 private:
  Uses use_;
};

}  // namespace konductor::jobs
