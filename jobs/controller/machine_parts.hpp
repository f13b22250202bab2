#pragma once

#include "jobs/controller/due_jobs.hpp"
#include "jobs/controller/job_settings.hpp"
#include "jobs/controller/job_view.hpp"
#include "jobs/controller/outbox.hpp"

namespace konductor::jobs {

/// The members of a WorkloadMachine that its other members use. The machine owns them.
struct MachineParts {
  const JobSettings& settings;
  JobView& view;
  Outbox& outbox;
  DueJobs& due;
};

}  // namespace konductor::jobs
