#pragma once

/// The reasons that this plugin writes into conditions, Events and claims.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::gate {

/// The Gate has not opened yet.
inline constexpr const char* waiting_reason = "Waiting";

/// Normal: the Gate has opened.
inline constexpr const char* conditions_met_reason = "ConditionsMet";

/// Dependency: A condition can no longer be met, for example because the awaited Job has failed. Fix the cause, and
/// [try again](docs/troubleshooting.md#a-job-waits-behind-a-failed-gate).
inline constexpr const char* cannot_be_met_reason = "CannotBeMet";

/// Dependency: The Gate did not open within its timeout. Change `spec.timeout` to make the operator check it again.
inline constexpr const char* timed_out_reason = "TimedOut";

/// Dependency: Several Gates wait for each other. Change one of them, and the others recover by themselves.
inline constexpr const char* cycle_reason = "GatesWaitForEachOther";

/// This reason and the next seven are reasons of the condition Ready: the Gate cannot check one of its conditions.
inline constexpr const char* invalid_spec_reason = "InvalidSpec";

/// Dependency: Correct the condition that the message names.
inline constexpr const char* invalid_condition = "InvalidCondition";

/// Dependency: The operator may not [read the awaited type](docs/operate.md#let-the-operator-read-more-types), or the
/// object is in [another namespace](docs/reference/gate-conditions.md#objects-of-another-namespace).
inline constexpr const char* forbidden_reason = "Forbidden";

/// Dependency: The API server does not have the awaited type. Install its CRD, or correct the Gate.
inline constexpr const char* not_installed_reason = "NotInstalled";

/// Dependency: A selector matches more than 1000 objects. Use a narrower selector.
inline constexpr const char* too_many_objects_reason = "TooManyObjects";

/// A condition waits for more free permits than the Semaphore has in total.
inline constexpr const char* exceeds_limit_reason = "ExceedsLimit";

/// Dependency: The plugin of the awaited kind cannot say whether the object is available. Change that object, or
/// replace the plugin.
inline constexpr const char* plugin_failed_reason = "PluginFailed";

/// Dependency: The operator has no plugin for the awaited kind. Install the plugin, or name a phase or a field in the
/// condition.
inline constexpr const char* plugin_missing_reason = "PluginMissing";

/// Normal: the reasons of the conditions Ready and Failed.
inline constexpr const char* watching_reason = "Watching";
inline constexpr const char* not_failed_reason = "NotFailed";

/// Dependency: The condition `Missing` has this reason while an awaited object does not exist.
inline constexpr const char* not_found_reason = "NotFound";

/// Normal: the condition Missing is False.
inline constexpr const char* nothing_missing_reason = "NothingMissing";

/// Dependency: The condition `Outdated` warns that the Gate keeps the result of a Job that was replaced, as it does
/// with `latch: true`, or has accepted a Job that ended long ago.
/// [Reset the Gate](docs/kinds/gate.md#an-open-gate-stays-open), or limit the Job's age, as in `job/migrate@1h`.
inline constexpr const char* job_replaced = "JobReplaced";
inline constexpr const char* job_ended_long_ago_reason = "JobEndedLongAgo";

/// Normal: the condition Outdated is False.
inline constexpr const char* current_reason = "Current";

/// Dependency: The condition `Guessed` warns that an object without a status counts as
/// [ready](docs/reference/gate-conditions.md#ready), or that a plugin does not say when a wait ends. Write `=Exists`,
/// or name the condition or field to check.
inline constexpr const char* no_ready_condition_reason = "NoReadyCondition";

/// Normal: the condition Guessed is False.
inline constexpr const char* no_guess_reason = "NoGuess";

/// Normal: the reason of the Event about a Gate that has opened.
inline constexpr const char* opened_reason = "Opened";

/// Reasons that the operator writes. A Gate reads them in the condition Ready of an awaited primitive.
inline constexpr const char* unknown_field_reason = "UnknownField";
inline constexpr const char* no_plugin_reason = "NoPlugin";

}  // namespace konductor::gate
