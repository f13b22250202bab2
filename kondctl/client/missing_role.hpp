#pragma once

#include "core/model/kind.hpp"
#include "kondctl/protocol/machine/role_binding.hpp"

#include <span>
#include <string>
#include <vector>

namespace konductor::kondctl {

/// Returns a Role and its RoleBinding as YAML, or a ClusterRole and its binding, for a user who lacks a right. They
/// also give the other rights that such an action needs for this kind, so that users need not ask for one after the
/// other. Actions that write primitives get only the missing right. Roles for other users and kinds do not replace this
/// one. Returns an empty text if the right is not about these kinds or the user has no name. It is also empty if a
/// workload may not list or watch, because kondctl then polls.
[[nodiscard]] std::string missing_role(const kube::MissingPermission& right, core::Action action,
                                       std::span<const core::KindDeclaration> kinds);

/// Returns the command that allows the action: it binds an installed ClusterRole, konductor-user for workloads and
/// konductor-view for those who only look. It is empty if that role lacks the right, or if the action can do without
/// it. In all namespaces it only allows people to look.
[[nodiscard]] std::string allowing_command(const kube::MissingPermission& right, core::Action action,
                                           const core::KindDeclaration& kind);

/// Returns the commands that let a user read a type that a decision observes. If an installed ClusterRole has the type,
/// one command binds it. Otherwise the first command creates a role. `object` is the name of the one object that is
/// needed, or empty. A role for Secrets allows only that one.
[[nodiscard]] std::vector<std::string> commands_to_observe(const kube::MissingPermission& right,
                                                           const std::string& object);

}  // namespace konductor::kondctl
