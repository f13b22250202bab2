#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/values/error.hpp"

namespace konductor::core {

/// Calls the kind's decide(), and adds reservations, which plugins do not know. Instead of its grant, a claim with
/// Intent::reserve gets the reason units_reserved, and no other claim gets its units.
[[nodiscard]] Result<Plan> decide_with_reservations(const KindDeclaration& kind, const Observation& observation);

}  // namespace konductor::core
