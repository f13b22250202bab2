#pragma once

#include "kondctl/protocol/wait/wait_machine.hpp"
#include "kondctl/verbs/claim_target.hpp"

/// Functions for all actions that wait for a phase.
namespace konductor::kondctl {

/// Returns a wait for the primitive and the round of the command line. It joins nothing.
[[nodiscard]] WaitRequest wish_to_wait(const Session& session);

/// Names the claim by which the participant of `place` joins. The same participant always has the same name, wherever
/// it runs. If it is not named, it is the Pod or the holder, and the claims of others do not count.
void place_joining(const Session& session, ClaimPlace& place);
/// Returns a wait that first joins as the participant of `place`.
[[nodiscard]] WaitRequest wish_to_join(const Session& session, ClaimPlace place);

}  // namespace konductor::kondctl
