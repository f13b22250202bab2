#pragma once

#include "jobs/controller/machine_settings.hpp"
#include "jobs/controller/outbox.hpp"
#include "jobs/controller/reconcile_queue.hpp"
#include "jobs/controller/workload_view.hpp"

namespace konductor::jobs {

/// The objects that the components of a WorkloadMachine share. The machine owns them.
struct MachineParts {
  const MachineSettings& settings;
  WorkloadView& view;
  Outbox& outbox;
  ReconcileQueue& due;
};

}  // namespace konductor::jobs
