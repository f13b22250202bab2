#pragma once

#include "kondctl/holding/claim_call.hpp"

#include <span>

/// The verbs that get claims: `acquire`, `hold` and `run`.
namespace konductor::kondctl {

/// Returns the claims that the session's command line asks for.
Result<ClaimPlan> plan_claims(Session& session);
/// Runs the session's verb. `kinds` must have all kinds if this process waits inside a `run`, for the deadlock search.
ExitCode run_claim_verb(Session& session, std::span<const core::KindDeclaration> kinds);

/// Runs the event loop until the call has ended. Searches for deadlocks meanwhile.
using RunClaimCall = std::function<ExitCode(ClaimCall& call)>;
ExitCode acquire(Session& session, ClaimPlan plan, const RunClaimCall& run);
ExitCode hold(Session& session, ClaimPlan plan, const RunClaimCall& run);

/// Prints grants as the result, in the format of -o.
void print_grants(Session& session, std::span<const GrantedClaim> claims);

}  // namespace konductor::kondctl
