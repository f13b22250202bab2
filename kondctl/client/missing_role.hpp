#pragma once

#include "core/model/kind.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"

#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Returns YAML that grants a missing permission: a Role and RoleBinding, or their cluster-wide forms. The role has all
/// permissions that the action needs for this kind, so that one request to an administrator is enough. An action that
/// writes primitives gets only the missing permission. The names are unique by user and kind. Returns an empty string
/// for other resources, for an anonymous user, and for list and watch of a claiming action, which can poll instead.
[[nodiscard]] std::string missing_role(const kube::MissingPermission& permission, core::Action action,
                                       std::span<const core::KindDeclaration> kinds);

/// Returns the kubectl command that allows the action by binding an installed ClusterRole: konductor-user for actions
/// on claims, konductor-view for reads. Only konductor-view is offered cluster-wide. Returns an empty string if that
/// role lacks the permission, or if the action works without it.
[[nodiscard]] std::string allowing_command(const kube::MissingPermission& permission, core::Action action,
                                           const core::KindDeclaration& kind);

/// Returns the kubectl commands that let a user read a resource which a plugin observes. They bind an installed
/// ClusterRole if one covers the resource, and otherwise create a role first. `object` names the only object that is
/// needed, or is empty. A role for Secrets allows only that object.
[[nodiscard]] std::vector<std::string> commands_to_observe(const kube::MissingPermission& permission,
                                                           const std::string& object);

}  // namespace konductor::kondctl
