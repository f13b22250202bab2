#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::lease {

/// The reason of a waiting claim.
inline constexpr const char* waiting_reason = "Waiting";

/// Ended claim: The holder of a Lease is asked to leave, because a claim with a higher priority has arrived or somebody
/// has handed the Lease over.
///
/// These are the reasons of a Revocation, and of the condition Revoking while it is True.
inline constexpr const char* preempted = "Preempted";
inline constexpr const char* handed_over = "HandedOver";

/// Normal: the reasons of the conditions Ready and Revoking.
inline constexpr const char* serving_reason = "Serving";
inline constexpr const char* not_asked_reason = "NotAsked";

}  // namespace konductor::lease
