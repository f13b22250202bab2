#pragma once

#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <vector>

namespace konductor::core {

/// Returns a policy and its binding, which warn if somebody deletes a primitive that others may wait for. A policy sees
/// no claims, so it judges by the primitive's status. Empty if the status of none of these kinds tells.
std::vector<nlohmann::json> deletion_hints(std::span<const KindDeclaration> kinds);

}  // namespace konductor::core
