#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

/// Admission policies on claims that every installation has. Each function returns a policy and its binding, or nothing
/// if no kind needs them.
namespace konductor::core {

/// The garbage collector may not delete a claim that its Pod still holds (decision 0032).
std::vector<nlohmann::json> held_claims_policy(std::span<const KindDeclaration> kinds);

/// Warns of a new claim whose identity_field looks like another one, or like a variable. It refuses nothing, because
/// clients of former releases may use such values.
std::vector<nlohmann::json> key_hints(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core
