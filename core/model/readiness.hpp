#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "core/model/primitive_status.hpp"
#include "core/model/reasons.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>

/// The status fields by which the operator reports that a primitive is not ready. Without them, the column PHASE and
/// kstatus could show a healthy object while nothing is granted.
namespace konductor::core {

/// Returns whether the stored status has this condition with the status True.
[[nodiscard]] bool says_true(const Primitive& primitive, const char* condition);

/// Returns the stored condition Ready if its status is False for this reason.
[[nodiscard]] std::optional<PlanCondition> stored_refusal(const Primitive& primitive, const char* reason);

[[nodiscard]] std::string ledger_not_stored();  // the message for the reason ledger_dropped

/// Returns a message without its subject: the object does not exist, or does not allow the namespace `ns`. Both cases
/// share one message, so that it does not reveal the objects of another namespace.
[[nodiscard]] std::string unavailable_to(const std::string& ns);

[[nodiscard]] std::string withheld_message(kube::WallTime until);

/// A field of a primitive's status: one word that says why it is not ready, if `phase` does not.
inline constexpr const char* not_ready_field = "notReady";
/// Returns the text of the column PHASE: the field notReady, or else the phase.
[[nodiscard]] std::string shown_phase(const nlohmann::json& primitive, const KindDeclaration& kind);

/// Adds `notReady` to `shown`, and the condition Stalled if only a person can fix the cause. `plan` is null if no
/// decision was made; the plugin's fields in the status are then from an earlier decision.
void explain_readiness(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive, const Plan* plan);

}  // namespace konductor::core
