#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/protocol/acquire/claim_machine.hpp"

#include <optional>

namespace konductor::kondctl {

/// Detects a self-deadlock, such as a `run` inside another `run` on the same lock. Such outer processes are "callers".
/// Returns a refusal if the claim cannot be granted while they hold their claims. Call it before the claim is created,
/// which might preempt theirs. It sends no request unless a caller seems to hold this primitive.
boost::asio::awaitable<std::optional<ClaimOutcome>> async_refusal_of_reentry(Session& session,
                                                                             const ClaimRequest& request);

}  // namespace konductor::kondctl
