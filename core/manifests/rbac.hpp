#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::core {

/// Name of the coordination.k8s.io Lease that elects the leading operator. The operator reads and writes no other one.
inline constexpr const char* lock_name = "konductor";
/// Name of the coordination.k8s.io Lease that elects the leading replica of `konductor jobs`.
inline constexpr const char* jobs_lock_name = "konductor-jobs";
/// Namespace of these Leases if neither --leader-elect-namespace, nor the kubeconfig, nor the Pod names one.
inline constexpr const char* lock_namespace = "konductor-system";

/// Returns the ClusterRole konductor-operator. It allows exactly what the operator does with these kinds.
nlohmann::json operator_role(std::span<const KindDeclaration> kinds);

/// A ClusterRole with this label and the value "true" adds its rules to konductor-observer.
inline constexpr const char* observer_label = "sync.konductor.io/aggregate-to-observer";

/// Returns the ClusterRole konductor-observer: the other types that decisions may look at. Its rules come from all
/// roles with observer_label. It is separate from operator_role(), because aggregation replaces a role's own rules.
nlohmann::json observer_role();

/// Returns a ClusterRole for a kind of another API group, which adds to konductor-observer. It lets the operator say on
/// the kind's objects that their plugin is missing. operator_role() cannot: it loses the rules of a removed plugin.
nlohmann::json missing_plugin_role(const KindDeclaration& kind);

/// Returns the ClusterRole konductor-user: the rights that a workload needs. Bind it in the workload's namespace.
nlohmann::json user_role(std::span<const KindDeclaration> kinds);

/// Returns the ClusterRole konductor-wait: it reads the types of Kubernetes that workloads usually wait for.
nlohmann::json wait_role();

/// Returns the ClusterRole konductor-act-for-others. Where guards are installed, it lets a user create, change and
/// delete claims that name any Pod. The built-in role edit includes it, because its users can run anything in the
/// namespace's Pods.
nlohmann::json act_for_others_role(std::span<const KindDeclaration> kinds);

/// Returns additions to the built-in roles view and edit, by their aggregation labels. Users with edit may also change
/// primitives.
std::vector<nlohmann::json> aggregated_roles(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core
