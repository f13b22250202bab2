#include "kondctl/why/graph/source.hpp"

#include "core/manifests/rbac.hpp"
#include "jobs/claims/requirements.hpp"
#include "kube/client/election_record.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

namespace konductor::kondctl {

namespace {
using Of = Source::Content;
}  // namespace

std::vector<Source> sources_of(const core::KindDeclaration& kind, const std::string& ns) {
  std::vector<Source> sources = {{Of::primitives, kind.primitive_resource(), ns, {}, &kind}};
  if (!kind.claim.plural.empty()) sources.push_back({Of::claims, kind.claim_resource(), ns, {}, &kind});
  return sources;
}

Source election_source(const kube::NamespacedName& lease) {
  return {Of::election, kube::lease_resource(), lease.ns, lease.name};
}

Source workload_source(const jobs::WorkloadType& type, const std::string& ns) {
  return {Of::workloads, type.resource, ns, {}, nullptr, &type};
}

Source pod_source(const std::string& ns, Of of) {
  return {of, {"", "v1", "pods"}, ns};
}

Source deployment_source(const std::string& ns) {
  return {Of::deployments, {"apps", "v1", "deployments"}, ns};
}

Source refusal_source(const std::string& ns, Of of) {
  return {of, {"", "v1", "events"}, ns};
}

std::vector<Source> initial_sources(const Catalogue& catalogue, const std::string& ns, const std::string& operator_ns,
                                    PodDetail pods) {
  std::vector<Source> sources = {election_source({operator_ns, core::lock_name}),
                                 election_source({operator_ns, core::jobs_lock_name}),
                                 election_source({operator_ns, core::pods_lock_name})};
  for (const auto& kind : catalogue.kinds) std::ranges::move(sources_of(kind, ns), std::back_inserter(sources));
  for (const auto& type : catalogue.types) sources.push_back(workload_source(type, ns));
  sources.push_back(pod_source(ns, pods == PodDetail::whole ? Of::pods : Of::pod_metadata));
  if (pods == PodDetail::partial) sources.push_back(pod_source(ns, Of::pending_pods));
  return sources;
}

kube::WatchSettings watch_of(const Source& source) {
  kube::WatchSettings watch;
  watch.resource = source.resource;
  watch.ns = source.ns;
  watch.by_page = true;
  watch.poll_every = std::chrono::seconds{5};
  watch.object_name = source.name;
  if (!source.name.empty()) watch.field_selector = "metadata.name=" + source.name;
  if (source.content == Of::refusals) watch.field_selector = "reason=FailedCreate";
  if (source.content == Of::refused_starts) watch.field_selector = std::string("reason=") + jobs::start_refused;
  if (source.content == Of::failed_requests) watch.field_selector = std::string("reason=") + jobs::request_failed;
  if (source.content == Of::pending_pods) watch.field_selector = "status.phase=Pending";
  if (source.content == Of::pod_metadata) {
    watch.field_selector = "status.phase!=Succeeded,status.phase!=Failed";
    watch.metadata_only = watch.whole_metadata = true;
  }
  return watch;
}

}  // namespace konductor::kondctl
