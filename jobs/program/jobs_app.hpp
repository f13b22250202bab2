#pragma once

#include "core/drivers/controller_options.hpp"
#include "core/model/kind.hpp"
#include "jobs/controller/machine_settings.hpp"
#include "jobs/workloads/workload_type.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <cstddef>
#include <string>
#include <vector>

namespace konductor::jobs {

/// What `konductor jobs` or `konductor pods` has read at its start.
struct Configuration {
  std::vector<core::KindDeclaration> kinds;
  std::vector<WorkloadType> types;      // pod_types() for `konductor pods`
  std::vector<std::string> type_files;  // paths; a change of one of these files is logged
  bool allow_unconfined = false;        // `konductor pods` starts without the admission policy that limits its patches
  MachineSettings settings = {};
  std::size_t metrics_objects = 1000;
};

/// Runs the program for these types until SIGTERM or SIGINT. Returns an error if it cannot start.
Result<void> run_jobs(const core::ControllerOptions& options, Configuration configuration,
                      const kube::Environment& environment);

}  // namespace konductor::jobs
