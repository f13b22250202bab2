#pragma once

#include "kondctl/verbs/actions.hpp"

#include <string>

namespace konductor::kondctl {

/// Returns a text to append to the error that --holder has no claim at `place`: the claims that `status` shows with
/// this holder. Empty if there are none, or if they cannot be listed.
std::string other_claims_of_holder(Session& session, const ClaimPlace& place, kube::MonoTime until);

}  // namespace konductor::kondctl
