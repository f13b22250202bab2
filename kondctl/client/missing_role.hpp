#pragma once

#include "core/model/kind.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"

#include <span>
#include <string>
#include <vector>

/// After RBAC has refused a request, these functions tell the user how an administrator can grant the permission.
/// `action` is what the failed command does, such as acquire or list. An empty result means that there is no advice.
namespace konductor::kondctl {

/// Returns the YAML of a Role and RoleBinding, or of their cluster-wide forms. For an action that uses claims or only
/// reads, the role has all that the action needs for this kind. Otherwise it has only the missing permission.
/// Empty if the resource belongs to none of `kinds`, if the user is anonymous, or if the action can poll instead.
[[nodiscard]] std::string missing_role(const kube::MissingPermission& permission, core::Action action,
                                       std::span<const core::KindDeclaration> kinds);

/// Returns the kubectl command that allows the action by binding an installed ClusterRole: konductor-user for actions
/// on claims, konductor-view for reads. Only konductor-view is offered cluster-wide.
/// Empty if that role lacks the permission, or if the action works without it.
[[nodiscard]] std::string allowing_command(const kube::MissingPermission& permission, core::Action action,
                                           const core::KindDeclaration& kind);

/// Returns the kubectl commands that let a user read the objects that a wait depends on, such as Jobs. They bind an
/// installed ClusterRole, or create a role first. `object` is the awaited object's name, or empty if there are several.
/// A new role for Secrets allows only that name.
[[nodiscard]] std::vector<std::string> commands_to_observe(const kube::MissingPermission& permission,
                                                           const std::string& object);

}  // namespace konductor::kondctl
