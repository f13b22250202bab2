#pragma once

#include "jobs/controller/claim_acquirer.hpp"
#include "jobs/controller/reporter.hpp"
#include "jobs/controller/start_check.hpp"
#include "jobs/controller/termination_check.hpp"

namespace konductor::jobs {

/// Executes the steps that patch a workload. Each function sends at most one request. If it must send a preliminary
/// request, the next reconcile calls it again.
class WorkloadWriter {
 public:
  struct Uses {
    WorkloadView& view;
    Outbox& outbox;
    ClaimAcquirer& claims;
    TerminationCheck& termination;
    Reporter& reporter;
    StartCheck& starts;
  };
  explicit WorkloadWriter(const Uses& uses) : parts_(uses) {}

  /// Verifies each claim first.
  void start(const Workload& workload, const Claims& claims, const WaitOptions& options, kube::Now now);
  void suspend(const Workload& workload);
  /// Lists the claim in the started_annotation, so that no replica starts the workload with it. Verifies it first.
  void mark_spent(const Workload& workload, const ManagedClaim& claim, bool is_given_back);
  /// Writes the reason into the waiting_annotation first.
  void end(const Workload& workload, const core::PlanEvent& reason, bool has_failed, kube::Now now);

 private:
  Uses parts_;
};

}  // namespace konductor::jobs
