#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::once {

/// Reasons of a waiting claim.
inline constexpr const char* waiting_reason = "Waiting";
inline constexpr const char* key_busy_reason = "KeyBusy";

/// Normal: the reason of the condition Ready.
inline constexpr const char* serving_reason = "Serving";

/// Warning: A run of the Once has failed. The next claim tries the work again.
inline constexpr const char* run_failed_reason = "RunFailed";

/// Warning: The Once has [too many keys](docs/kinds/once.md#limits), and has forgotten the oldest success, so that work
/// can run again. Spread the keys over several Once objects.
inline constexpr const char* key_forgotten_reason = "KeyForgotten";

/// Warning: `spec.resets` of the Once names a key that has not succeeded. Check its spelling.
inline constexpr const char* nothing_to_reset_reason = "NothingToReset";

}  // namespace konductor::once
