#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::barrier {

/// Too few participants have arrived.
inline constexpr const char* waiting = "Waiting";

/// Normal: a round has opened, because all have arrived, or a quorum with the quorumPolicy Immediate or AtTimeout.
inline constexpr const char* all_arrived = "AllArrived";
inline constexpr const char* quorum_reached = "QuorumReached";
inline constexpr const char* quorum_at_timeout = "QuorumAtTimeout";

/// Participant: Too few participants arrived within the timeout. Create the Barrier again, and let all participants
/// arrive again.
inline constexpr const char* timed_out = "TimedOut";

/// Normal: the reasons of the conditions Ready and Failed while the Barrier has not failed.
inline constexpr const char* counting_reason = "Counting";
inline constexpr const char* not_failed_reason = "NotFailed";

/// Participant: The Barrier is reusable, but the Arrival names no round. Add `--round`.
inline constexpr const char* round_missing_reason = "RoundMissing";

/// Participant: The Arrival names a round, but the Barrier is not reusable. Leave out `--round`.
inline constexpr const char* not_reusable_reason = "NotReusable";

/// Normal: the reason of the Event about a Barrier that has opened.
inline constexpr const char* opened_reason = "Opened";

/// The reason of an Event, and of an Arrival that was not needed.
inline constexpr const char* surplus_reason = "Surplus";

}  // namespace konductor::barrier
