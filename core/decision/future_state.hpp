#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "kube/client/clock.hpp"

#include <optional>

/// A plugin never sees a time before status.stateTime. If a clock was ahead when the state was stored, the plugin's
/// time stands still until the corrected clock has caught up.
namespace konductor::core {

/// The type of a condition, and the reason of the condition Ready.
inline constexpr const char* state_from_future = "StateFromFuture";

/// Returns when the primitive's state stops being from the future, or nothing if it is not.
[[nodiscard]] std::optional<kube::WallTime> future_state_ends(const Primitive& primitive, kube::WallTime server_now);

/// Adds conditions to a plan that waits for a time which stands still, and takes them back afterwards.
void explain_future_state(Plan& plan, const KindDeclaration& kind, const Primitive& primitive,
                          kube::WallTime server_now);

}  // namespace konductor::core
