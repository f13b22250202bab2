#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"

#include <span>
#include <string>

namespace konductor::kondctl {

/// Returns a clause that names the claims which `status` shows with this holder, with the flag --claim for each. It is
/// empty if there are none. If a claim was made without --holder, kondctl cannot find it by its holder, because its
/// name is random. `own_name` is the name that --holder leads to. A claim of this name was made with --holder, by
/// another user, and is left out.
[[nodiscard]] std::string describe_claims_of_holder(std::span<const ClaimSnapshot> claims, const std::string& holder,
                                                    const std::string& own_name);

}  // namespace konductor::kondctl
