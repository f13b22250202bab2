#pragma once

#include "jobs/controller/machine_settings.hpp"
#include "jobs/controller/outbox.hpp"
#include "jobs/controller/reconcile_queue.hpp"
#include "jobs/controller/workload_view.hpp"

namespace konductor::jobs {

/// The members of a WorkloadMachine that its other members use. The machine owns them.
struct MachineParts {
  const JobSettings& settings;
  JobView& view;
  Outbox& outbox;
  DueJobs& due;
};

}  // namespace konductor::jobs
