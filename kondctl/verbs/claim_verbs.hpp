#pragma once

#include "kondctl/holding/claim_call.hpp"

#include <span>

namespace konductor::kondctl {

/// Returns the claims that the session's command line asks for.
Result<ClaimPlan> plan_claims(Session& session);
/// Carries out `acquire`, `hold` or `run`. `kinds` has all kinds if this process waits inside a `run`.
ExitCode get_claims(Session& session, std::span<const core::KindDeclaration> kinds);

/// Runs a call as run_alone() does, and searches for deadlocks meanwhile.
using RunClaimCall = std::function<ExitCode(ClaimCall& call)>;
ExitCode acquire(Session& session, ClaimPlan plan, const RunClaimCall& run);
ExitCode hold(Session& session, ClaimPlan plan, const RunClaimCall& run);

/// Prints grants as the result, in the format of -o.
void print_grants(Session& session, std::span<const GrantedClaim> claims);

}  // namespace konductor::kondctl
