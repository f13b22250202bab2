#pragma once

#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kondctl/verbs/claim_target.hpp"

/// Turns the options of `wait` and `join` into a WaitRequest.
namespace konductor::kondctl {

/// Returns a request that only waits, for the primitive and the round of the command line.
[[nodiscard]] WaitRequest wait_request_for(const Session& session);

/// Sets the name of the claim by which a participant joins. A named participant has the same claim wherever it runs.
/// Otherwise the participant is the Pod or the holder, and a claim of another Pod or user is not adopted.
void name_joining_claim(const Session& session, ClaimTarget& target);
/// Returns a request that joins as the participant of `target`, and then waits if --wait was given.
[[nodiscard]] WaitRequest join_request_for(const Session& session, ClaimTarget target);

}  // namespace konductor::kondctl
