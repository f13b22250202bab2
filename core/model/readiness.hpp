#pragma once

#include "core/model/kind.hpp"
#include "core/model/plan.hpp"
#include "core/model/primitive.hpp"
#include "core/model/primitive_status.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <string_view>

/// The parts of a primitive's status that the host adds to the plugin's. Without them, the column PHASE and tools that
/// judge by kstatus could show that all is well while nothing is granted.
namespace konductor::core {

// Reasons of the condition Ready that last until a person changes something.
inline constexpr const char* invalid_spec = "InvalidSpec";
inline constexpr const char* ledger_unreadable = "LedgerUnreadable";
inline constexpr const char* plugin_quarantined = "PluginQuarantined";
inline constexpr const char* input_too_large = "InputTooLarge";

// Reasons of the condition Ready that a new leader cannot confirm before it has tried for itself.
inline constexpr const char* ledger_dropped = "LedgerNotStored";
inline constexpr const char* participants_unknown = "ParticipantsUnknown";

/// Returns whether the stored status has this condition with the status True.
[[nodiscard]] bool says_true(const Primitive& primitive, const char* condition);

/// Returns the stored condition Ready if its status is False for this reason.
[[nodiscard]] std::optional<PlanCondition> stored_refusal(const Primitive& primitive, const char* reason);

/// Returns the message for people: nothing is granted while the API server drops `status.ledger`, and what to do.
[[nodiscard]] std::string ledger_not_stored();

/// A reason of the condition Ready: the API server does not say what the operator must know of another namespace.
inline constexpr const char* namespace_unknown = "NamespaceUnknown";

/// Returns the end of a message: there is no such object, or it does not allow the namespace `ns`. One text for both,
/// so that it does not reveal what another namespace has.
[[nodiscard]] std::string unavailable_to(const std::string& ns);

/// The reason of waiting claims and of the condition Ready while `--withhold-grants` holds grants back.
inline constexpr const char* grants_withheld = "GrantsWithheld";
[[nodiscard]] std::string withheld_message(kube::WallTime until);

/// A field of a primitive's status: one word that says why it is not ready, if `phase` does not.
inline constexpr const char* not_ready_field = "notReady";
/// Returns the text of the column PHASE: the field notReady, or else the phase.
[[nodiscard]] std::string shown_phase(const nlohmann::json& primitive, const KindDeclaration& kind);

/// Adds `notReady` to a status that will be written, and the condition Stalled if nothing will change by itself. `plan`
/// is null if nothing was decided. The fields on display are then from an earlier decision.
void explain_readiness(ShownStatus& shown, const KindDeclaration& kind, const Primitive& primitive, const Plan* plan);

}  // namespace konductor::core
