#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"

#include <optional>

namespace konductor::kondctl {

/// Returns a refusal if the claim cannot be granted while the callers of this process hold theirs. Call it before the
/// claim is made, which might displace theirs. It sends no request unless a caller seems to hold this primitive.
boost::asio::awaitable<std::optional<ClaimOutcome>> async_refusal_of_reentry(Session& session,
                                                                             const ClaimRequest& request);

}  // namespace konductor::kondctl
