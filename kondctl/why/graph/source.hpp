#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kube/client/election_record.hpp"
#include "kube/client/watch_machine.hpp"
#include "kube/values/resource.hpp"

#include <compare>
#include <map>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// The kinds and workload types that kondctl knows. These lists must outlive each inventory and graph made from them.
struct Catalogue {
  std::span<const core::KindDeclaration> kinds;
  std::span<const jobs::WorkloadType> types;
  const std::map<std::string, std::string>* plugin_warnings = nullptr;  // by plugin; grows when a call of one fails
  MissingKinds missing = {};  // kinds of the cluster for which this kondctl has no plugin
};

/// One list-and-watch that the graph is built from.
struct Source {
  enum class Content {
    election,  // the single Lease called `name`
    primitives,
    claims,
    workloads,
    deployments,      // read only if a Deployment has a gated Pod
    cronjobs,         // read only if the user asks about one
    refusals,         // FailedCreate Events; read only if a Job has no Pod
    refused_starts,   // Events about refused starts; read only if a Job or a gated Pod waits
    failed_requests,  // Events about failed requests, as to an unreachable webhook; read with refused_starts
    kubelet_errors,   // Warning Events about Pods; read only with `pods`, if a Pod on a node starts no container
    gate_events,      // Events of `konductor pods`; read only with `pods`, if a Job has exceeded its deadline
    pods,             // all Pods, with spec and status
    pod_metadata,     // only the metadata of Pods that have not ended
    pending_pods      // with spec and status, because their init containers may wait
  };
  Content content = Content::primitives;
  kube::Resource resource;
  std::string ns;  // empty: all namespaces
  std::string name = {};
  const core::KindDeclaration* kind = nullptr;  // of primitives and claims
  const jobs::WorkloadType* type = nullptr;     // of workloads

  auto operator<=>(const Source&) const = default;
  [[nodiscard]] bool has_events() const { return resource.group.empty() && resource.plural == "events"; }
};

/// Returns the source of this kind's primitives, and that of its claims if it has claims.
[[nodiscard]] std::vector<Source> sources_of(const core::KindDeclaration& kind, const std::string& ns);

[[nodiscard]] inline Source election_source(const kube::NamespacedName& lease) {
  return {Source::Content::election, kube::lease_resource(), lease.ns, lease.name};
}
[[nodiscard]] inline Source workload_source(const jobs::WorkloadType& type, const std::string& ns) {
  return {Source::Content::workloads, type.resource, ns, /*name=*/{}, /*kind=*/nullptr, &type};
}
[[nodiscard]] inline Source pod_source(const std::string& ns, Source::Content content = Source::Content::pods) {
  return {content, {"", "v1", "pods"}, ns};
}
[[nodiscard]] inline Source deployment_source(const std::string& ns) {
  return {Source::Content::deployments, {"apps", "v1", "deployments"}, ns};
}
[[nodiscard]] inline Source cronjob_source(const std::string& ns) {
  return {Source::Content::cronjobs, {"batch", "v1", "cronjobs"}, ns};
}
[[nodiscard]] inline Source refusal_source(const std::string& ns, Source::Content content = Source::Content::refusals) {
  return {content, {"", "v1", "events"}, ns};
}

/// Whole Pods are large and change often. So live views and `--waiting` read only pod_metadata and pending_pods.
enum class PodDetail { whole, partial };

/// Returns the sources with which an inventory of the namespace `ns` begins. The election Leases are in `operator_ns`.
[[nodiscard]] std::vector<Source> initial_sources(const Catalogue& catalogue, const std::string& ns,
                                                  const std::string& operator_ns, PodDetail pods);

[[nodiscard]] kube::WatchSettings watch_of(const Source& source);

}  // namespace konductor::kondctl
