#pragma once

#include "jobs/controller/claim_acquirer.hpp"
#include "jobs/controller/reporter.hpp"
#include "jobs/controller/start_check.hpp"
#include "jobs/controller/termination_check.hpp"

#include <optional>

namespace konductor::jobs {

/// Patches workloads. Each function sends at most one request; after a preparatory one, the caller calls it again.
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

  /// Lets the workload run, after checking that each claim still exists.
  void start(const Workload& workload, const Claims& claims, const WaitOptions& options, kube::Now now);
  void suspend(const Workload& workload);
  /// Records on the workload that no replica may start it with this claim, after checking that the claim still exists.
  void mark_spent(const Workload& workload, const ManagedClaim& claim, bool is_given_back);
  /// Fails or completes the workload, after writing the reason into an annotation.
  void end(const Workload& workload, const std::optional<core::PlanEvent>& reason, bool has_failed, kube::Now now);
  /// Fails a running Job whose containers have not started. Its Event follows only if the write succeeds.
  void fail_pending(const Workload& job, const core::PlanEvent& reason, kube::Now now);

 private:
  Uses parts_;
};

}  // namespace konductor::jobs
