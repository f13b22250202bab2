#pragma once

#include "tests/sim/kinds.hpp"
#include "tests/sim/oracle.hpp"
#include "tests/sim/sim_operator.hpp"
#include "tests/sim/world.hpp"

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <string>

namespace konductor::sim {

/// What a story is played on: a network without faults, one Semaphore with one place, and two operators that lead when
/// the story says so. The story passes each commit on to the oracle and the operators, so it can keep one from them.
struct Stage {
  static inline const kube::NamespacedName primitive{"ns", "it"};

  explicit Stage(std::uint64_t seed);

  /// Starts both operators. The first one leads.
  void start();
  void run_for(Duration time);
  /// `more` is merged into the spec.
  ObjectPtr make_primitive(const nlohmann::json& more);
  /// Asks for the one place. `more` is merged into the spec.
  void make_claim(const kube::NamespacedName& name, const nlohmann::json& more);
  /// Returns null if the claim is gone.
  [[nodiscard]] ObjectPtr claim(const kube::NamespacedName& name) const;

  const KindUnderTest kind = semaphore_kind();
  World world;
  Oracle oracle;
  SimOperator first;
  SimOperator second;
};

}  // namespace konductor::sim
