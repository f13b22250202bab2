#pragma once

#include "gate/object.hpp"

/// Evaluates a status condition, a phase or a field on an object of any type. A stale status passes no check. An object
/// that is being deleted passes only a check that is negative or awaits a terminal state.
namespace konductor::gate {

Finding evaluate_status_condition(const Check& check, const Object& object);
Finding evaluate_phase(const Check& check, const Object& object);
Finding evaluate_field(const Check& check, const Object& object);

}  // namespace konductor::gate
