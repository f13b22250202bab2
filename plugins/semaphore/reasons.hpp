#pragma once

#include <konductor/plugin.h>

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::semaphore {

/// Reasons of a Wait: too few permits are free or other claims are ahead, and the claim requests more than the limit.
inline constexpr const char* waiting = "Waiting";
inline constexpr const char* exceeds_limit = "ExceedsLimit";

/// Waiting claim: A Semaphore has the limit 0.
///
/// The condition Ready has this reason too.
inline constexpr const char* paused = "Paused";

/// Waiting claim: The claim waits for holders or earlier claims with the same key.
inline constexpr const char* key_busy = "KeyBusy";

/// Waiting claim: `perKey.overrides` of a Semaphore gives this key 0 permits.
inline constexpr const char* key_paused = "KeyPaused";

/// Waiting claim: The workload first waits for another primitive, which `kondctl why` names.
inline constexpr const char* announced = "Announced";

/// The reason of a Wait: it is not known whether this work or another claim's is newer.
inline constexpr const char* order_unknown = KONDUCTOR_ORDER_UNKNOWN;

/// The reason of a denial or revocation by whenBusy. The claim's owner does not retry after this reason.
inline constexpr const char* superseded = "Superseded";

/// Waiting workload: A gated Pod names a Semaphore whose `perKey.whenBusy` cancels older work, but Konductor cannot
/// stop a Pod. Use a suspended Job, or set `whenBusy` to `Queue`.
inline constexpr const char* cannot_be_displaced_reason = "CannotBeDisplaced";

/// Ended claim: The primitive has `perKey`, but the workload names no key. Give a Job the annotation `key`.
inline constexpr const char* key_missing_reason = "KeyMissing";

/// Normal: the reason of the condition Ready.
inline constexpr const char* serving_reason = "Serving";

/// Warning: More permits are in use than the lowered limit allows. The Semaphore grants nothing until enough are
/// released.
///
/// This is a reason of the condition Ready.
inline constexpr const char* draining_reason = "Draining";

}  // namespace konductor::semaphore
