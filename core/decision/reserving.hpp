#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/values/error.hpp"

namespace konductor::core {

/// Calls the kind's decide. A reserving claim that it would grant waits with the reason units_reserved instead. No
/// other claim gets these units, and the state of the plan does not count them.
[[nodiscard]] Result<Plan> decide_with_reservations(const KindDeclaration& kind, const Observation& observation);

}  // namespace konductor::core
