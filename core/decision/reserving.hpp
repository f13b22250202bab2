#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "kube/values/error.hpp"

namespace konductor::core {

/// Calls the kind's decide(), and implements Intent::reserve on top of it. If the plugin would grant a reserving claim,
/// the claim waits with the reason units_reserved instead. Its units go to no other claim, and are not consumed yet.
[[nodiscard]] Result<Plan> decide_with_reservations(const KindDeclaration& kind, const Observation& observation);

}  // namespace konductor::core
