#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns a hint for a user whose --holder finds no claim: the --claim flag for each live claim with this spec.holder,
/// or "". Such a claim was created without --holder, so its name is random.
/// `own_name` is the name derived from --holder. A claim with that name belongs to another user, and is left out.
[[nodiscard]] std::string describe_claims_of_holder(std::span<const ClaimSnapshot> claims, const std::string& holder,
                                                    const std::string& own_name);

}  // namespace konductor::kondctl
