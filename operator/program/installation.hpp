#pragma once

#include "core/manifests/guards.hpp"
#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <array>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>

namespace konductor::engine {

/// The roles and admission policies of Konductor that a cluster has.
class Installation {
 public:
  /// A role that was not added lacks nothing: the installation has no `konductor jobs`, or has roles of its own.
  void add_role(const nlohmann::json& role);
  void add_policy(const nlohmann::json& policy);
  void add_binding(const nlohmann::json& binding);

  /// Returns a sentence with what one plugin lacks, and the command that adds it. Empty if it lacks nothing. It needs
  /// guards only if Konductor's own kinds have them. `kinds` is an element of core::by_plugin().
  [[nodiscard]] std::string why_incomplete(std::span<const core::KindDeclaration> kinds) const;

  using Right = std::array<std::string, 4>;  // API group, resource, verb, and the object's name or ""

 private:
  std::map<std::string, std::set<Right>> roles_;
  std::set<std::string> policies_;
  std::set<std::string> bindings_;
  std::optional<core::GuardLevel> level_;  // none: the installation has chosen no guards
};

}  // namespace konductor::engine
