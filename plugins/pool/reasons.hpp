#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::pool {

/// Reasons of a waiting claim.
inline constexpr const char* waiting_reason = "Waiting";
inline constexpr const char* exceeds_limit_reason = "ExceedsLimit";

/// Waiting claim: A Pool has no items.
///
/// The condition Ready has this reason and the next one too.
inline constexpr const char* paused_reason = "Paused";

/// Waiting claim: A holder's namespace was deleted, and the Pool no longer knows that holder's item. The Pool grants
/// nothing until the holder's Pods have terminated.
inline constexpr const char* item_unknown_reason = "ItemUnknown";

/// Normal: the reason of the condition Ready.
inline constexpr const char* serving_reason = "Serving";

}  // namespace konductor::pool
