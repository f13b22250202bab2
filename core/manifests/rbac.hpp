#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::core {

/// Name of the coordination.k8s.io Lease that elects the leading operator. The operator reads and writes no other one.
inline constexpr const char* lock_name = "konductor";
/// Names of the coordination.k8s.io Leases that elect the leading replicas of `konductor jobs` and `konductor pods`.
inline constexpr const char* jobs_lock_name = "konductor-jobs";
inline constexpr const char* pods_lock_name = "konductor-pods";
/// Namespace of these Leases if neither --leader-elect-namespace, nor the kubeconfig, nor the Pod names one.
inline constexpr const char* lock_namespace = "konductor-system";

inline constexpr const char* operators_role = "konductor-operator";
inline constexpr const char* workloads_role = "konductor-user";
inline constexpr const char* job_starters_role = "konductor-jobs";

/// Returns the ClusterRoles that administrators bind. Kubernetes aggregates each kind's plugin_roles() into them.
std::vector<nlohmann::json> shared_roles();

/// Returns the ClusterRoles of one plugin, which add to shared_roles(). `kinds` are all kinds of that plugin.
std::vector<nlohmann::json> plugin_roles(std::span<const KindDeclaration> kinds);

/// Returns the ClusterRole with the permissions that the operator needs with any set of plugins.
nlohmann::json operator_base_role();

/// Returns the ClusterRole with the additional permissions that the operator needs for these kinds.
nlohmann::json operator_role(std::span<const KindDeclaration> kinds);

/// A ClusterRole with this label and the value "true" adds its rules to konductor-observer.
inline constexpr const char* observer_label = "sync.konductor.io/aggregate-to-observer";

/// Returns konductor-observer, which aggregates the roles with observer_label: the types that decisions may read.
nlohmann::json observer_role();

/// Returns a ClusterRole for a kind of another API group, aggregated into konductor-observer. It lets the operator
/// report a missing plugin on the kind's objects, so it stays when the plugin's other roles are deleted.
nlohmann::json missing_plugin_role(const KindDeclaration& kind);

/// Returns a part of konductor-user: the permissions that a workload needs.
nlohmann::json user_role(std::span<const KindDeclaration> kinds);

/// Returns the ClusterRole konductor-wait: it reads the types of Kubernetes that workloads usually wait for.
nlohmann::json wait_role();

/// Returns a part of konductor-act-for-others, which lets a user pass the guards for claims of any Pod. The built-in
/// role edit includes it, because its users can run anything in the namespace's Pods.
nlohmann::json act_for_others_role(std::span<const KindDeclaration> kinds);

/// Returns roles that aggregate into the built-in roles view and edit. Users with edit may also change primitives.
std::vector<nlohmann::json> aggregated_roles(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core
