#pragma once

#include "kondctl/protocol/create/claim_codec.hpp"
#include "kube/values/request.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>
#include <string>
#include <vector>

/// An orphan is a claim whose process has ended in a Pod that still runs. Its name is random, so the restarted
/// container cannot adopt it (docs/decisions/0046-orphaned-claims.md).
namespace konductor::kondctl {

/// Returns the request for the claims of the wish's kind that other processes of its network namespace have marked.
[[nodiscard]] kube::Request list_marked_claims(const ClaimRequest& request);

/// Returns the orphans of the wish's container in the answer to that request. Waiting claims come first: they would be
/// granted if a holder were deleted before them. `can_bind` is asked once for each ProcessMark::socket.
[[nodiscard]] std::vector<core::Claim> orphans_in(const nlohmann::json& list, const ClaimRequest& request,
                                                  const std::function<bool(const std::string&)>& can_bind);

}  // namespace konductor::kondctl
