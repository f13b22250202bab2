#pragma once

#include "jobs/controller/machine_parts.hpp"
#include "jobs/controller/reporter.hpp"

namespace konductor::jobs {

/// Sends the writes for Jobs with the on_close_annotation, and sets their timers. All its state is on the Jobs.
class ClosingCheck {
 public:
  ClosingCheck(const MachineParts& parts, Reporter& reporter) : parts_(parts), reporter_(reporter) {}

  /// Takes the next_closing_step(), and returns whether it has sent a request. The step needs no claim, so call this
  /// even if some kind is not listed yet.
  bool stop_if_closed(const Workload& job, kube::Now now);
  /// Updates the used_timeout_annotation. Call this for a workload that needs no other write.
  void count_timeout(const Workload& job, const Requirements& requirements, kube::Now now);

 private:
  void stop(const Workload& job, const core::PlanEvent& why);
  void wake_at(const Workload& job, kube::WallTime time, kube::Now now);

  MachineParts parts_;
  Reporter& reporter_;
};

}  // namespace konductor::jobs
