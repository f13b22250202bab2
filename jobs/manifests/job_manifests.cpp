#include "jobs/manifests/job_manifests.hpp"

#include "core/manifests/crd.hpp"
#include "core/manifests/plugin_objects.hpp"
#include "core/manifests/yaml_printer.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/manifests/job_roles.hpp"
#include "jobs/manifests/job_suspension.hpp"
#include "jobs/manifests/restore_rules.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <vector>

namespace konductor::jobs {

std::string job_manifests(std::span<const core::KindDeclaration> unsorted, JobManifests which,
                          std::span<const WorkloadType> types) {
  const auto kinds = core::sorted_by_name(unsorted);
  if (kinds.empty()) return {};
  if (which == JobManifests::velero) return core::to_yaml(restore_rules(kinds, types));
  std::vector<nlohmann::json> documents;
  if (which == JobManifests::suspension) {
    for (const auto& type : types) core::append_objects(documents, job_suspension(type));
    return core::to_yaml_documents(documents);
  }
  const bool only_additions = which == JobManifests::workloads;
  if (!only_additions) {
    for (const auto& plugin_kinds : core::by_plugin(kinds))
      core::append_objects(documents, core::of_plugin(plugin_kinds.front(), {jobs_role(plugin_kinds)}));
    core::append_objects(documents, {jobs_base_role(types), shared_jobs_role()});
  }
  for (const auto& type : types.subspan(only_additions ? default_types().size() : 0)) {
    if (only_additions) documents.push_back(workload_role(type));
    core::append_objects(documents, job_guards(kinds, type));
  }
  return core::to_yaml_documents(documents);
}

}  // namespace konductor::jobs
