#pragma once

#include "kondctl/protocol/acquire/claim_context.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"

#include <nlohmann/json_fwd.hpp>

namespace konductor::kondctl {

/// Decides whether to adopt, replace or refuse this holder's existing claim with the requested name.
[[nodiscard]] ExistingClaim evaluate_existing(const nlohmann::json& object, const ClaimSnapshot& view,
                                              const ClaimContext& context);

}  // namespace konductor::kondctl
