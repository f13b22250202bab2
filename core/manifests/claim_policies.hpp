#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

/// Admission policies on claims, in every installation. Each function returns a policy and its binding, if needed.
namespace konductor::core {

/// Keeps the garbage collector from deleting a claim that its Pod still holds.
std::vector<nlohmann::json> held_claims_policy(std::span<const KindDeclaration> kinds);

/// Warns if a new claim's key has decomposed Unicode or an unexpanded variable. It refuses nothing, because clients of
/// previous releases may use such values.
std::vector<nlohmann::json> key_hints(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core
