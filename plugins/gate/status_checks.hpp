#pragma once

#include "gate/object.hpp"

/// Evaluates a status condition, a phase or a field on an object of any type. A stale status passes no check. An object
/// that is being deleted passes only a check that is negative or awaits a terminal state.
namespace konductor::gate {

/// The rules of a well-known type (TypeRow) name the field that has the phase. For any other type, the phase is in the
/// first of the `state_fields` that is set.
[[nodiscard]] std::string observed_phase(const Object& object);

Finding evaluate_status_condition(const Check& check, const Object& object);
Finding evaluate_phase(const Check& check, const Object& object);
Finding evaluate_field(const Check& check, const Object& object);

}  // namespace konductor::gate
