#pragma once

#include "core/model/claim.hpp"

#include <nlohmann/json_fwd.hpp>

#include <span>
#include <string>
#include <string_view>

namespace konductor::kondctl {

/// Returns "held by a, b, c and 2 more", or an empty text if there are no holders. `complete` says whether `holders`
/// has all of them.
[[nodiscard]] std::string held_by(std::span<const std::string> holders, bool complete);

/// Returns the claim's identity, unless it only waits for its turn. Holders of other identities may not matter then.
[[nodiscard]] std::string_view contested_identity(const core::Claim& claim, const core::KindDeclaration& kind);

/// Returns held_by() for the holders in the status of a primitive: for all, or for those with this identity.
[[nodiscard]] std::string held_by_status(const nlohmann::json& primitive, std::string_view identity = {});

}  // namespace konductor::kondctl
