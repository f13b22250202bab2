#pragma once

#include "gate/types.hpp"

#include <konductor/decide.hpp>

namespace konductor::gate {

/// Judges a condition by the host's answers to the need `id`. Its standing is `unknown` until there is an answer.
/// `remembered` comes from the condition's last judgement, and this one may add to it.
Finding evaluate(const Condition& wanted, const std::string& id, const plugin::Input& input, Uids& remembered);

}  // namespace konductor::gate
