#include "operator/claims/primitive_state.hpp"

#include "core/decision/holder_liveness.hpp"
#include "core/decision/problems.hpp"
#include "kube/values/json_fields.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

// The conditions whose types are the open phase and the failed phase show when the phase has changed.

namespace konductor::engine {
namespace {

std::optional<kube::WallTime> last_transition(const nlohmann::json& primitive, std::string_view type) {
  const auto* condition = kube::condition_of(primitive, type);
  if (condition == nullptr) return std::nullopt;
  const auto time = kube::parse_rfc3339(kube::text_at(*condition, "lastTransitionTime"));
  return time ? std::optional(*time) : std::nullopt;
}

}  // namespace

std::optional<Blockage> blockage_in_status(const core::KindDeclaration& kind, const nlohmann::json& primitive) {
  if (is_open_or_failed(kind, primitive)) return std::nullopt;
  for (auto& problem : core::problems_of(primitive)) {
    // This condition says that a holder was asked to release its grant, which is normal during a hand-over.
    if (problem.type == core::holder_asked_back) continue;
    const bool is_own_cause = problem.type == core::holder_unreachable || problem.type == core::controller_silent ||
                              problem.type == core::paused_condition || problem.type == core::holders_failing;
    return Blockage{is_own_cause ? problem.type : Blockage::not_ready, std::move(problem.reason)};
  }
  return std::nullopt;
}

bool is_open_or_failed(const core::KindDeclaration& kind, const nlohmann::json& primitive) {
  if (kind.mode == core::Mode::granted || kind.wait.open_phase.empty()) return false;
  const auto& phase = kube::text_at(primitive, "status.phase");
  // `failed_phase` may be empty, and must not match a primitive that has no phase yet.
  return !phase.empty() && (phase == kind.wait.open_phase || phase == kind.wait.failed_phase);
}

std::optional<kube::WallTime> opened_at(const core::KindDeclaration& kind, const nlohmann::json& primitive) {
  if (kube::text_at(primitive, "status.phase") != kind.wait.open_phase) return std::nullopt;
  return last_transition(primitive, kind.wait.open_phase);
}

std::optional<kube::WallTime> closed_since(const core::KindDeclaration& kind, const core::Primitive& primitive) {
  if (kind.mode != core::Mode::observed || kind.wait.open_phase.empty() || is_open_or_failed(kind, *primitive.object))
    return std::nullopt;
  // The primitive is closed now. So if one of the two conditions has changed, its last change was the reset.
  kube::WallTime since{kube::Duration{primitive.created}};
  for (const auto* type : {&kind.wait.open_phase, &kind.wait.failed_phase})
    since = std::max(since, last_transition(*primitive.object, *type).value_or(since));
  return since;
}

}  // namespace konductor::engine
