#pragma once

/// The reasons and conditions that core/ writes, or that several programs share. Each program and each plugin has its
/// own reasons.hpp for the others.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::core {

/// Waiting claim: The claim requests more than the limit, or a dependency waits for more free units than exist. Request
/// less, or raise the limit.
///
/// A claim with `wait: false` is denied with this reason instead of `not_now`. kondctl reports a refusal in both cases.
inline constexpr const char* exceeds_limit = "ExceedsLimit";

/// Ended claim: Nothing was free, and the claim was not allowed to wait. Use `--wait`, or try again later.
inline constexpr const char* not_now = "Unavailable";

/// Ended claim: [Newer work](docs/reference/order.md#which-work-is-newer) with the same key has replaced this work, and
/// a Job then fails. Do not retry, because the retry would count as the newest work.
inline constexpr const char* superseded = "Superseded";

/// Waiting claim: The workload first waits for another primitive, and this primitive keeps units aside for it.
///
/// The claim has Intent::reserve.
inline constexpr const char* units_reserved = "UnitsReserved";

/// Waiting claim: Other work with the same key was created in the same second. Konductor cannot tell which work is
/// newer, so both run. Check which of the two ran last.
inline constexpr const char* order_unknown = "OrderUnknown";

/// Ended claim: The workload names a key, but the primitive has no `perKey`. Remove the key, or add `perKey`.
///
/// The key is the value of the claim's identity_field.
inline constexpr const char* identity_unexpected = "KeyUnexpected";

/// Ended claim: The primitive has already recorded a success, so the work does not run. A Job is marked as complete.
///
/// This applies to all kinds with `holders_report`.
inline constexpr const char* done_already = "DoneAlready";

/// Normal: the default reason of a waiting claim. The operator also sets it when it writes a new claim's
/// status.primitiveUID.
inline constexpr const char* queued = "Queued";

/// Waiting claim: The primitive is in another namespace, and does not exist or does not
/// [allow your namespace](docs/how-it-works.md#one-limit-for-several-namespaces).
///
/// Both cases share one reason, so that it does not reveal the objects of another namespace.
inline constexpr const char* not_available = "NotAvailable";

/// Participant: A claim has this condition only if it may not count as you expect. The condition's reason says why.
inline constexpr const char* participant_condition = "Participant";

/// Participant: More participants than expected have arrived, and they pass without waiting. For another run, use a new
/// object, or a reusable object with rounds.
inline constexpr const char* surplus = "Surplus";

/// Marks a claim that was created after its primitive opened. Its client then waits for the condition Served, so that
/// it does not miss a warning that the claim was surplus.
inline constexpr const char* late_annotation = "sync.konductor.io/late";

/// Participant: A claim gets this condition if its primitive is in another namespace. It is `True` when the primitive
/// has opened, and `False` when the primitive has failed.
///
/// So the claim's owner needs no permission in that namespace.
inline constexpr const char* served_condition = "Served";

/// Waiting claim: The primitive does not exist. Create it, or correct the name.
inline constexpr const char* not_found_suffix = "NotFound";

/// Normal: the reason of a claim's conditions once the claim is granted.
inline constexpr const char* granted_reason = "Granted";

/// Waiting claim: Too few units are free, or other claims are ahead. You need to act only if
/// [the queue does not move](docs/troubleshooting.md#claims-wait-for-a-long-time).
inline constexpr const char* waiting_reason = "Waiting";

/// Waiting claim: No operator has written the status yet. Either
/// [no operator is active](docs/troubleshooting.md#no-operator-is-active), or its log says that the kind's plugin was
/// `refused`.
///
/// The CRDs have this reason as the default of the condition Ready.
inline constexpr const char* not_answered_reason = "NotAnswered";

/// Ended claim: The holder [did not renew the claim](docs/troubleshooting.md#a-claim-expired-while-its-pod-was-running)
/// in time, or did not confirm its grant after the wait.
inline constexpr const char* ttl_expired = "TTLExpired";

/// Ended claim: The claim's Pod has finished or no longer exists.
inline constexpr const char* pod_ended = "PodEnded";

/// Participant: The claim counts for its Pod, and Konductor cannot tell whether another Pod replaces that Pod. A retry
/// would count a second time, so name the participant.
inline constexpr const char* pod_is_participant_reason = "PodIsParticipant";

/// Not ready: The plugin cannot use the `spec`, so correct it. Holders keep their claims in the meantime.
inline constexpr const char* invalid_spec = "InvalidSpec";

/// Waiting claim: The operator cannot decide on the primitive, for example because its `spec` is invalid. Fix the cause
/// that the message names. The work holds none of its other locks in the meantime. A claim that may not wait is denied
/// with this reason.
inline constexpr const char* cannot_decide = "CannotDecide";

/// Not ready: Somebody has edited `status.ledger`. [Reset the ledger](docs/troubleshooting.md#ledgerunreadable).
inline constexpr const char* ledger_unreadable = "LedgerUnreadable";

/// Not ready: The plugin [has crashed or hung](docs/troubleshooting.md#a-plugin-hangs-or-crashes). Releases and TTLs
/// still work, but timeouts do not take effect.
inline constexpr const char* plugin_quarantined = "PluginQuarantined";

/// Dependency: The conditions read [too many bytes](docs/reference/limits.md). Select fewer objects, or
/// smaller fields.
inline constexpr const char* input_too_large = "InputTooLarge";

/// Not ready: The CRD is too old to store `status.ledger`.
/// [Apply the CRD again](docs/troubleshooting.md#apply-the-crds-and-roles-again).
///
/// A new leader keeps this reason and the next one until it has tried the failed operation itself.
inline constexpr const char* ledger_dropped = "LedgerNotStored";

/// Participant: The operator cannot tell which participant some claims belong to, so it does not count them.
inline constexpr const char* participants_unknown = "ParticipantsUnknown";

/// Not ready: Claims are waiting, and the operator has been unable to decide for 30 seconds. Fix the cause that the
/// message names.
///
/// stall.hpp detects this reason and the next one.
inline constexpr const char* decision_stalled = "DecisionStalled";

/// Not ready: The API server refuses to store a grant in its claim. Fix the cause that the message names, or delete the
/// claim.
inline constexpr const char* grant_not_published = "GrantNotPublished";

/// Dependency: The objects of this namespace use as many [watches](docs/reference/limits.md) as one namespace
/// may. Delete objects that can never open.
///
/// Each WatchQuota::Shortage has a reason.
inline constexpr const char* watch_quota_exceeded = "WatchQuotaExceeded";

/// Dependency: Other namespaces use all of the operator's watches. The wait continues when a watch is free.
inline constexpr const char* watches_exhausted = "WatchesExhausted";

/// Not ready: The operator may not read namespaces. So a selector in `allowedNamespaces` allows none, and units that
/// other namespaces have released still count as taken.
/// [Apply the roles again](docs/troubleshooting.md#apply-the-crds-and-roles-again).
inline constexpr const char* namespace_unknown = "NamespaceUnknown";

/// Waiting claim: The operator runs with `--withhold-grants`. After [a restore of etcd](docs/backup.md#restore-etcd),
/// wait until the flag's time has passed, because forgotten holders may still run.
///
/// The condition Ready has this reason too.
inline constexpr const char* grants_withheld = "GrantsWithheld";

/// Not ready: The next fencing token would not fit into 64 bits.
///
/// See tokens.hpp.
inline constexpr const char* tokens_exhausted = "TokensExhausted";

/// Not ready: The object has a field that the plugin does not know, because [the CRD is newer than the
/// plugin](docs/using-plugins.md#unknownfield-the-crd-is-newer-than-the-plugin).
///
/// The claims that are not granted have this reason too.
inline constexpr const char* unknown_field = "UnknownField";

/// Normal: the condition Ready is True again.
inline constexpr const char* decided_reason = "Decided";

/// Normal: the condition Stalled is False.
inline constexpr const char* not_stalled_reason = "NotStalled";

/// Normal: a condition of a primitive, and its reason while the API server accepts the plugin's part of the status.
inline constexpr const char* status_stored = "StatusStored";
inline constexpr const char* stored_reason = "Stored";

/// Not ready: The API server refuses the plugin's part of the status, but grants continue.
/// [Apply the CRDs again](docs/troubleshooting.md#apply-the-crds-and-roles-again), or tell the plugin's author.
///
/// The condition StatusStored is then False.
inline constexpr const char* status_refused_reason = "StatusRefused";

/// Not ready: The status contains a time in the future, so rates and timeouts stand still until then. Check the clocks
/// of the API servers. Then wait, or create the object again.
///
/// The first word is a condition, and also a reason of the condition Ready.
inline constexpr const char* state_from_future = "StateFromFuture";
inline constexpr const char* clock_was_ahead_reason = "ClockWasAhead";

/// Normal: the condition StateFromFuture is False.
inline constexpr const char* time_passes_reason = "TimePasses";

/// Not ready: A holder with `lifetime: Pod` is on [a lost node](docs/troubleshooting.md#a-holder-is-on-a-lost-node),
/// and keeps its claim.
inline constexpr const char* holder_unreachable = "HolderUnreachable";
inline constexpr const char* pod_may_be_lost_reason = "PodMayBeLost";

/// Normal: the condition HolderUnreachable is False.
inline constexpr const char* reachable_reason = "Reachable";

/// Not ready: A holder with `lifetime: Pod` was asked to give up its claim, but keeps it while the Pod runs. Wait, or
/// delete the Pod.
///
/// The claim is Revoking, and no timeout ends it.
inline constexpr const char* holder_asked_back = "HolderAskedBack";
inline constexpr const char* waits_for_pod_reason = "WaitsForPod";

/// Normal: the condition HolderAskedBack is False.
inline constexpr const char* released_reason = "Released";

/// Not ready: The controller of a holder
/// [is not running](docs/troubleshooting.md#konductor-jobs-or-konductor-pods-is-not-running). The claim stays held.
///
/// A claim with `lifetime: UntilReleased` has had no renewal for controller_silence. Its controller should renew it
/// every five minutes, as a heartbeat.
inline constexpr const char* controller_silent = "ControllerSilent";
inline constexpr const char* not_renewed_reason = "NotRenewed";

/// Normal: the condition ControllerSilent is False.
inline constexpr const char* renewed_reason = "Renewed";

/// Warning: A Pod
/// [runs after its claim has expired](docs/troubleshooting.md#a-claim-expired-while-its-pod-was-running). The primitive
/// continues to grant, so more work may run than the limit allows.
inline constexpr const char* holder_expired = "HolderExpired";
inline constexpr const char* pod_still_running_reason = "PodStillRunning";

/// Warning: The last three or more holders [have failed](docs/failures.md), or the last attempt of work that must
/// succeed once. The message names them. The condition ends with the next success, or with `resume`.
inline constexpr const char* holders_failing = "HoldersFailing";
inline constexpr const char* failed_in_a_row_reason = "FailedInARow";

/// Warning: The primitive [is paused](docs/failures.md), and grants nothing until somebody resumes it.
inline constexpr const char* paused_condition = "Paused";

/// Waiting claim: Somebody has [paused the primitive](docs/failures.md#pause-by-hand). The message says since when, and
/// has that person's note.
inline constexpr const char* paused_by_user = "PausedByUser";

/// Waiting claim: As many holders in a row have failed as [`pauseAfterFailures`](docs/failures.md#pause-after-failures)
/// says. Fix the cause, and then resume the primitive.
inline constexpr const char* paused_after_failures = "PausedAfterFailures";

/// Normal: the conditions HoldersFailing and Paused are False.
inline constexpr const char* not_failing_reason = "NotFailing";
inline constexpr const char* resumed_reason = "Resumed";

/// Normal: the condition HolderExpired is False.
inline constexpr const char* no_such_pod_reason = "NoSuchPod";

/// Waiting workload: The awaited object has been [missing](docs/troubleshooting.md#an-object-is-deleted-or-misspelled)
/// for 30 seconds, or an awaited Job is older than the age after `@` allows.
inline constexpr const char* not_found_reason = "NotFound";

/// Waiting workload: [No operator](docs/troubleshooting.md#no-operator-is-active) has responded.
inline constexpr const char* no_operator_reason = "NoOperator";

/// Waiting workload: Workloads [wait for each other](docs/troubleshooting.md#jobs-wait-for-each-other). Remove one of
/// the dependencies.
inline constexpr const char* deadlock_reason = "Deadlock";

/// Running workload: A Job or gated Pod was asked to give up its claim, but Konductor does not stop it for that.
/// [Stop the Job](docs/jobs.md#stop-a-running-job), delete the Pod, or wait.
inline constexpr const char* revocation_ignored_reason = "RevocationIgnored";

/// Running workload: The workload runs without a claim, because the claim was deleted or the Pod was restored from a
/// backup. Delete the Pod.
inline constexpr const char* runs_without_claim_reason = "RunsWithoutClaim";

/// Running workload: The workload has no Pod, for example because the API server refuses to create one.
inline constexpr const char* no_pod_reason = "NoPod";

}  // namespace konductor::core
