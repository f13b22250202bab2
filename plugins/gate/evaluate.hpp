#pragma once

#include "gate/types.hpp"

#include <konductor/decide.hpp>

namespace konductor::gate {

/// Evaluates a condition on the objects that the host has observed for the need `id`. Until then the outcome is
/// `unknown`. `remembered` comes from the condition's previous evaluation, and this call may add to it.
Finding evaluate(const Condition& wanted, const std::string& id, const plugin::Input& input, Uids& remembered);

}  // namespace konductor::gate
