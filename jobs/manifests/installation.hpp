#pragma once

#include "core/manifests/guards.hpp"
#include "core/manifests/rbac.hpp"
#include "core/model/kind.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace konductor::jobs {

/// The ClusterRoles to which each plugin must add rules.
inline constexpr std::array checked_roles = {core::operators_role, core::workloads_role, core::job_starters_role};

[[nodiscard]] kube::Request get_cluster_role(const std::string& name);
[[nodiscard]] kube::Request list_our_policies();
[[nodiscard]] kube::Request list_our_bindings();

using Permission = std::array<std::string, 4>;  // API group, resource, verb, and the object's name or ""
[[nodiscard]] std::set<Permission> permissions_of(const nlohmann::json& role);

/// The roles and admission policies of Konductor that exist in a cluster. It reports what is missing for a plugin.
class Installation {
 public:
  /// A role that is never added counts as complete: the cluster has no `konductor jobs`, or uses custom roles.
  void add_role(const nlohmann::json& role);
  void add_policy(const nlohmann::json& policy);
  void add_binding(const nlohmann::json& binding);

  /// If one plugin lacks something, returns a sentence that says what, and how to add it. A plugin needs guards only if
  /// the cluster has guards for the built-in kinds. `kinds` are all kinds of that plugin.
  [[nodiscard]] std::optional<std::string> find_missing_parts(std::span<const core::KindDeclaration> kinds) const;
  /// Returns the command that installs the manifests of this kind's plugin, with the guards that the cluster has.
  [[nodiscard]] std::string apply_command(const core::KindDeclaration& kind) const;

  /// Returns the names of the roles that lack a rule for one plugin.
  [[nodiscard]] std::vector<std::string> incomplete_roles(std::span<const core::KindDeclaration> kinds) const;
  /// Returns the names of those of these policies and bindings that the cluster lacks, except for optional hints.
  [[nodiscard]] std::set<std::string> absent(const std::vector<nlohmann::json>& objects) const;
  /// Returns whether a policy and a binding have this name.
  [[nodiscard]] bool enforces(const std::string& name) const {
    return policies_.contains(name) && bindings_.contains(name);
  }
  [[nodiscard]] std::optional<core::GuardLevel> guard_level() const { return level_; }

 private:
  std::map<std::string, std::set<Permission>> roles_;
  std::set<std::string> policies_;
  std::set<std::string> bindings_;
  std::optional<core::GuardLevel> level_;  // none: the installation has chosen no guards
};

}  // namespace konductor::jobs
