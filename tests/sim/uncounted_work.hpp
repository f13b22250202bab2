#pragma once

#include "tests/sim/oracle.hpp"
#include "tests/sim/world.hpp"

#include <map>
#include <string>

namespace konductor::sim {

/// Judges the condition HolderExpired. Within a bound it must name the Pods that run after their unrenewed claim has
/// expired, and it must be taken back after the last one.
class UncountedWork {
 public:
  UncountedWork(const World& world, Oracle& oracle, const core::KindDeclaration& kind)
      : world_(world), oracle_(oracle), kind_(kind) {}

  void on_claim(const Commit& commit);
  /// Call this each second while nothing is disturbed.
  void look(const kube::NamespacedName& primitive);

 private:
  [[nodiscard]] std::string why_wrong(const nlohmann::json& primitive) const;

  const World& world_;
  Oracle& oracle_;
  const core::KindDeclaration& kind_;
  std::map<std::string, ObjectPtr> expired_;  // by UID; they stay here if an operator deletes them
  std::string wrong_;                         // the result of the last look
  Duration wrong_since_{0};
};

}  // namespace konductor::sim
