#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::window {

/// Normal: the reasons of the condition Open while it is True.
inline constexpr const char* open_reason = "Open";
inline constexpr const char* opened_by_override_reason = "OpenedByOverride";

/// Waiting claim: The Window is closed, by its time ranges or by hand. `kondctl window status` says when it opens.
///
/// The condition Open has these reasons too.
inline constexpr const char* closed_reason = "Closed";
inline constexpr const char* closed_by_override_reason = "ClosedByOverride";

/// Waiting claim: The Window will never open again. Correct `spec.open` or `spec.closed`.
///
/// The conditions Open and Stalled have this reason too.
inline constexpr const char* never_opens_reason = "NeverOpens";

/// Normal: the reason of the condition Ready.
inline constexpr const char* serving_reason = "Serving";

/// The reason of the conditions Ready and Stalled if the plugin cannot use the spec.
inline constexpr const char* invalid_spec_reason = "InvalidSpec";

/// Normal: an Event that explains a range or a time zone which is often misunderstood.
inline constexpr const char* remark_reason = "Remark";

/// Normal: the condition Stalled is False.
inline constexpr const char* not_stalled_reason = "NotStalled";

}  // namespace konductor::window
