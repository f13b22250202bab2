#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::ratelimit {

/// Ended claim: The `charge` is negative, or the claim also has a `count` or a `pause`. Use a separate claim for the
/// charge.
inline constexpr const char* invalid_charge_reason = "InvalidCharge";

/// Ended claim: The RateLimit accepts no charges. Set `spec.maxDebt`.
inline constexpr const char* charge_not_allowed_reason = "ChargeNotAllowed";

/// Ended claim: The RateLimit accepts no pauses. Set `spec.maxPause`.
inline constexpr const char* pause_not_allowed_reason = "PauseNotAllowed";

/// Ended claim: The pause is longer than `spec.maxPause`. If it came from a `Retry-After` header, the RateLimit has
/// still paused for `maxPause`.
inline constexpr const char* pause_too_long_reason = "PauseTooLong";

/// The reason of a denial: the RateLimit has `perKey`, but the claim has no key.
inline constexpr const char* key_missing_reason = "KeyMissing";

/// The reason of a waiting claim that requests more than the RateLimit can ever grant.
inline constexpr const char* exceeds_limit_reason = "ExceedsLimit";

/// Waiting claim: The RateLimit has no unit left, in total or for the claim's key. `kondctl why` says how long the wait
/// is.
inline constexpr const char* throttled_reason = "Throttled";
inline constexpr const char* key_throttled_reason = "KeyThrottled";

/// Waiting claim: A workload has paused this key of a RateLimit.
///
/// An Event has this reason too.
inline constexpr const char* key_paused_reason = "KeyPaused";

/// Waiting claim: A RateLimit is paused until `status.pausedUntil`.
///
/// The condition Ready and an Event have this reason too.
inline constexpr const char* paused_reason = "Paused";

/// Waiting claim: The RateLimit already tracks 1,400 keys that are paused or not refilled, so new keys wait. Spread the
/// keys over several RateLimits.
///
/// The condition Ready and an Event have this reason too.
inline constexpr const char* too_many_keys_reason = "TooManyKeys";

/// Normal: the reason of the condition Ready.
inline constexpr const char* serving_reason = "Serving";

/// Warning: The RateLimit has counted only a part of a charge. Raise `spec.maxDebt`, or take more units before the
/// work.
inline constexpr const char* max_debt_reached_reason = "MaxDebtReached";

/// Warning: The RateLimit has too many active keys, so a charge counted only against the overall rate. Spread the keys
/// over several RateLimits.
inline constexpr const char* key_not_charged_reason = "KeyNotCharged";

}  // namespace konductor::ratelimit
