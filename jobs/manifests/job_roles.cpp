#include "jobs/manifests/job_roles.hpp"

#include "core/manifests/guards.hpp"
#include "core/manifests/rbac.hpp"
#include "core/manifests/role_rules.hpp"
#include "jobs/claims/requirements.hpp"
#include "jobs/manifests/job_guards.hpp"
#include "jobs/workloads/workload_table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <utility>

namespace konductor::jobs {
namespace {

using core::KindDeclaration;
using nlohmann::json;

constexpr const char* jobs_workloads_name = "konductor-jobs-workloads";

void allow_workload(json& rules, const WorkloadType& type) {
  const auto& [group, version, plural] = type.resource;
  core::allow(rules, group.c_str(), json::array({plural}), {"get", "list", "watch", "patch"});
  // The controller fails a Job by writing its status.
  if (type.is_batch_job()) core::allow(rules, group.c_str(), json::array({plural + "/status"}), json::array({"patch"}));
  // Jobs need no rule here, because they are always on.
  if (const auto& through = type.pods.through; through && !through->is_batch_job())
    core::allow(rules, through->resource.group.c_str(), json::array({through->resource.plural}), json::array({"list"}));
  if (is_always_on(type)) return;
  // If the type is not served, its CRD says whether its objects are gone.
  core::allow_named(rules, "apiextensions.k8s.io", "customresourcedefinitions",
                    json::array({kube::to_string(type.resource)}), json::array({"get"}));
}

}  // namespace

json shared_jobs_role() {
  return core::adding_to({jobs_installed_name}, core::aggregating_role(core::job_starters_role));
}

json jobs_role(std::span<const KindDeclaration> kinds) {
  json rules = json::array();
  // The controller needs act_for_others, because it creates claims for workloads whose Pods do not exist yet.
  core::allow(rules, core::claim_resources(kinds),
              {"get", "list", "watch", "create", "patch", "delete", core::act_for_others});
  std::vector<KindDeclaration> watched;
  std::ranges::copy_if(kinds, std::back_inserter(watched), must_be_open);
  core::allow(rules, core::primitive_resources(watched), {"list", "watch"});
  std::erase_if(watched, [](const auto& kind) { return kind.for_job.word.empty(); });
  core::allow(rules, core::primitive_resources(watched), {"create", "patch"});
  if (std::ranges::any_of(kinds, is_read_across_namespaces))
    core::allow(rules, "", json::array({"namespaces"}), {"list", "watch"});
  // This part also adds to konductor-jobs-workloads, because that is the only role of `konductor jobs` that aggregates
  // in an installation of release 0.3.0.
  return core::adding_to({core::job_starters_role, jobs_workloads_name},
                         core::cluster_role(core::job_starters_role, std::move(rules)));
}

json jobs_base_role(std::span<const WorkloadType> types) {
  json rules = json::array();
  for (const auto& type : types) allow_workload(rules, type);
  core::allow(rules, "", {"pods"}, json::array({"list"}));
  core::allow(rules, "", {"events"}, json::array({"create"}));
  core::allow(rules, "coordination.k8s.io", {"leases"}, json::array({"create"}));
  core::allow_named(rules, "coordination.k8s.io", "leases", json::array({core::jobs_lock_name}), {"get", "patch"});
  return core::adding_to({core::job_starters_role}, core::cluster_role("konductor-jobs-base", std::move(rules)));
}

json workload_role(const WorkloadType& type) {
  json rules = json::array();
  allow_workload(rules, type);
  return core::adding_to({jobs_installed_name, jobs_workloads_name},
                         core::cluster_role(manifest_name(type).c_str(), std::move(rules)));
}

json jobs_installed_role() {
  return core::aggregating_role(jobs_installed_name);
}

}  // namespace konductor::jobs
