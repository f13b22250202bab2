#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::rwlock {

/// The reason of a waiting claim.
inline constexpr const char* waiting_reason = "Waiting";

/// Normal: the reason of the condition Ready.
inline constexpr const char* serving_reason = "Serving";

}  // namespace konductor::rwlock
