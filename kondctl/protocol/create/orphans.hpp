#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>
#include <vector>

/// An orphan is a claim whose process has ended in a Pod that still runs. Its name is random, so the restarted
/// container cannot adopt it (docs/internals/design.md#orphaned-claims).
namespace konductor::kondctl {

/// Returns the LIST of the claims with our network namespace, but the socket of another process.
[[nodiscard]] kube::Request list_marked_claims(const ClaimRequest& request);

/// Returns the orphans of our container in that list. `can_bind` is called once for each socket: true means that its
/// process is dead. Waiting claims come first, because they would be granted if a holder were deleted before them.
[[nodiscard]] std::vector<core::Claim> orphans_in(const nlohmann::json& list, const ClaimRequest& request,
                                                  const std::function<bool(const std::string&)>& can_bind);

}  // namespace konductor::kondctl
