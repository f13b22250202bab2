#include "core/decision/future_state.hpp"

#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "kube/values/time.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>

namespace konductor::core {

std::optional<kube::WallTime> future_state_ends(const Primitive& primitive, kube::WallTime server_now) {
  // The server's time comes from the HTTP header Date, which has whole seconds. API servers also differ a little.
  constexpr auto tolerance = std::chrono::seconds{5};
  const kube::WallTime stored{kube::Duration{primitive.state_time}};
  return stored > server_now + tolerance ? std::optional<kube::WallTime>(stored - tolerance) : std::nullopt;
}

void explain_future_state(Plan& plan, const KindDeclaration& kind, const Primitive& primitive,
                          kube::WallTime server_now) {
  // A kind that consumes units always needs time: its units refill even while no claim waits.
  const bool needs_time = plan.look_again_at.has_value() || kind.consumes();
  auto& conditions = plan.conditions;
  if (!needs_time || !future_state_ends(primitive, server_now)) {
    if (says_true(primitive, state_from_future))
      conditions.push_back(
          {state_from_future, ConditionStatus::false_, time_passes_reason, "nothing waits for the clock"});
    return;
  }
  const auto message = fmt::format(
      "time stands still for this {0} until {1}, because a clock was ahead when its state was stored. Check the clocks "
      "of the API servers. If they are correct, wait until then, or delete the {0} and create it again",
      kind.names.kind, kube::to_rfc3339(kube::WallTime{kube::Duration{primitive.state_time}}));
  conditions.push_back({state_from_future, ConditionStatus::true_, clock_was_ahead_reason, message});
  const auto ready = std::ranges::find(conditions, std::string_view{"Ready"}, &PlanCondition::type);
  if (ready != conditions.end() && ready->status == ConditionStatus::false_) return;  // keep the plugin's own reason
  if (ready != conditions.end()) conditions.erase(ready);
  conditions.push_back({"Ready", ConditionStatus::false_, state_from_future, message});
}

}  // namespace konductor::core
