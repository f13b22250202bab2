#pragma once

#include "core/model/kind.hpp"
#include "jobs/workloads/workload_type.hpp"
#include "kondctl/commands/missing_kinds.hpp"
#include "kube/client/watch_machine.hpp"
#include "kube/values/resource.hpp"

#include <compare>
#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// The types of objects that kondctl knows. The lists must outlive all that is made from them.
struct Catalogue {
  std::span<const core::KindDeclaration> kinds;
  std::span<const jobs::WorkloadType> types;
  const std::vector<std::string>* plugin_warnings = nullptr;  // grows while `kinds` are called
  MissingKinds missing = {};
};

/// One list of objects that the graph is built from.
struct Source {
  enum class Content {
    election,  // the one Lease `name`
    primitives,
    claims,
    workloads,
    deployments,      // only if one of them has a gated Pod
    refusals,         // Events about Pods that were not created; only if a Job has no Pod
    refused_starts,   // Events about them; only if a Job or a gated Pod waits
    failed_requests,  // Events about them, as while a webhook is unreachable; only then too
    pods,             // all Pods, whole
    pod_metadata,     // of the Pods that have not ended
    pending_pods      // whole, because their init containers may wait
  };
  Content content = Content::primitives;
  kube::Resource resource;
  std::string ns;  // empty: all namespaces
  std::string name = {};
  const core::KindDeclaration* kind = nullptr;  // of primitives and claims
  const jobs::WorkloadType* type = nullptr;     // of workloads

  auto operator<=>(const Source&) const = default;
};

/// Returns the primitives of this kind, and their claims if it has some.
[[nodiscard]] std::vector<Source> sources_of(const core::KindDeclaration& kind, const std::string& ns);

[[nodiscard]] Source election_source(const kube::NamespacedName& lease);
[[nodiscard]] Source workload_source(const jobs::WorkloadType& type, const std::string& ns);
[[nodiscard]] Source pod_source(const std::string& ns, Source::Content content = Source::Content::pods);
[[nodiscard]] Source deployment_source(const std::string& ns);
[[nodiscard]] Source refusal_source(const std::string& ns, Source::Content content = Source::Content::refusals);

/// Whole Pods are large and change often. So views that stay open, or look at all namespaces, read only a part.
enum class PodDetail { whole, partial };

/// Returns what a graph of the namespace `ns` begins with. The Leases of the elections are in `operator_ns`.
[[nodiscard]] std::vector<Source> initial_sources(const Catalogue& catalogue, const std::string& ns,
                                                  const std::string& operator_ns, PodDetail pods);

[[nodiscard]] kube::WatchSettings watch_of(const Source& source);

}  // namespace konductor::kondctl
