#include "kondctl/why/graph/source.hpp"

#include "core/manifests/rbac.hpp"
#include "jobs/claims/requirements.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>

namespace konductor::kondctl {

using Content = Source::Content;

std::vector<Source> sources_of(const core::KindDeclaration& kind, const std::string& ns) {
  std::vector<Source> sources = {{Content::primitives, kind.primitive_resource(), ns, /*name=*/{}, &kind}};
  if (!kind.claim.plural.empty()) sources.push_back({Content::claims, kind.claim_resource(), ns, /*name=*/{}, &kind});
  return sources;
}

std::vector<Source> initial_sources(const Catalogue& catalogue, const std::string& ns, const std::string& operator_ns,
                                    PodDetail pods) {
  std::vector<Source> sources = {election_source({operator_ns, core::lock_name}),
                                 election_source({operator_ns, core::jobs_lock_name}),
                                 election_source({operator_ns, core::pods_lock_name})};
  for (const auto& kind : catalogue.kinds) std::ranges::move(sources_of(kind, ns), std::back_inserter(sources));
  for (const auto& type : catalogue.types) sources.push_back(workload_source(type, ns));
  sources.push_back(pod_source(ns, pods == PodDetail::whole ? Content::pods : Content::pod_metadata));
  if (pods == PodDetail::partial) sources.push_back(pod_source(ns, Content::pending_pods));
  return sources;
}

kube::WatchSettings watch_of(const Source& source) {
  kube::WatchSettings watch;
  watch.resource = source.resource;
  watch.ns = source.ns;
  watch.by_page = true;
  watch.poll_every = std::chrono::seconds{5};  // only if the user may not watch
  watch.object_name = source.name;
  if (!source.name.empty()) watch.field_selector = "metadata.name=" + source.name;
  if (source.content == Content::refusals) watch.field_selector = "reason=FailedCreate";
  if (source.content == Content::refused_starts) watch.field_selector = std::string("reason=") + jobs::start_refused;
  if (source.content == Content::failed_requests) watch.field_selector = std::string("reason=") + jobs::request_failed;
  if (source.content == Content::kubelet_errors)  // without the frequent Warnings about other stages of a Pod
    watch.field_selector = "involvedObject.kind=Pod,type=Warning,source=kubelet,reason!=BackOff,reason!=Unhealthy";
  if (source.content == Content::gate_events) watch.field_selector = "involvedObject.kind=Pod,source=konductor-pods";
  if (source.content == Content::pending_pods) watch.field_selector = "status.phase=Pending";
  if (source.content == Content::pod_metadata) {
    watch.field_selector = "status.phase!=Succeeded,status.phase!=Failed";
    watch.metadata_only = true;
    watch.whole_metadata = true;
  }
  return watch;
}

}  // namespace konductor::kondctl
