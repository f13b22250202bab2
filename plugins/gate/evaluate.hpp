#pragma once

#include "gate/types.hpp"

#include <konductor/decide.hpp>

namespace konductor::gate {

/// Evaluates a condition on the objects that the host has observed for the request `id`. The outcome is `unknown` until
/// the host has observed them. `remembered` has UIDs from the previous evaluation, and this call may add to it: Jobs
/// that met the condition, or the object that must go.
Finding evaluate(const Condition& wanted, const std::string& id, const plugin::Input& input, Uids& remembered);

}  // namespace konductor::gate
