#pragma once

/// The reasons that `konductor jobs` and `konductor pods` write. core/model/reasons.hpp has the shared ones.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::jobs {

/// Waiting workload:
/// [Admission control refuses or reverts the update](docs/troubleshooting.md#the-api-server-refuses-the-start) that
/// starts the workload.
inline constexpr const char* start_refused = "StartRefused";

/// Waiting workload: A request to the API server keeps failing, or a claim has lost the label or annotation that names
/// its Job.
inline constexpr const char* request_failed = "RequestFailed";

/// Waiting workload: The workload has waited longer than its `timeout`, and a Job then fails.
inline constexpr const char* wait_timed_out = "WaitTimedOut";

/// Waiting workload: A label, an annotation or a field is wrong. The message says what to correct.
inline constexpr const char* invalid_request = "InvalidRequest";

/// Waiting workload: An awaited primitive or dependency has failed. Fix the cause, and
/// [try again](docs/troubleshooting.md#a-job-waits-behind-a-failed-gate).
inline constexpr const char* dependency_failed = "DependencyFailed";

/// Waiting workload: A gated Pod names a primitive with `lifetime: TTL`, but no process would renew the claim. Remove
/// `spec.lifetime`, or use kondctl's `run` in the Pod.
inline constexpr const char* needs_renewal = "NeedsRenewal";

/// Waiting workload: The scheduler starts this gated Pod only with its group, which could get some of its units and
/// hold them forever. Let one Pod request all units, or use a suspended workload.
inline constexpr const char* part_of_pod_group_reason = "PartOfPodGroup";

/// Running workload: A Pod of a Deployment, a StatefulSet or a similar controller waits for a primitive that is closed,
/// so [a replica is missing](docs/pods.md#a-replica-waits-for-a-window) until the next opening.
inline constexpr const char* replica_waits_reason = "ReplicaWaitsForOpening";

/// Running workload: Kueue may start the workload after its primitive has closed. Name the primitive in a scheduling
/// gate of the Pod template instead.
inline constexpr const char* start_may_be_late_reason = "StartMayBeLate";

/// Normal: Konductor has started the workload. The message has the fencing token.
inline constexpr const char* started_reason = "Started";

/// Normal: Konductor has suspended a Job with the annotation
/// [`on-close: stop`](docs/jobs.md#stop-a-job-when-its-window-closes). The Job waits for the next opening.
inline constexpr const char* stopped_at_closing_reason = "StoppedAtClosing";

/// Running workload: A controller has created the Job without `suspend: true`, or somebody else has removed the Pod's
/// scheduling gates. The workload may exceed a limit.
inline constexpr const char* started_without_waiting_reason = "StartedWithoutWaiting";

/// Running workload: The workload has held a claim for ten minutes, but
/// [no container has started](docs/troubleshooting.md#a-holder-never-starts).
inline constexpr const char* holder_not_started = "HolderNotStarted";

/// Running workload: The Job has failed, because no container started within its
/// [pending timeout](docs/jobs.md#fail-a-job-that-never-starts).
///
/// The Job's conditions have this reason too.
inline constexpr const char* pending_timed_out = "PendingTimedOut";

/// Running workload: The Pod was not ready within its `ready-timeout`, so Konductor has released its claims anyway.
inline constexpr const char* ready_timed_out_reason = "ReadyTimedOut";

/// Running workload: [Two Pods could work under one claim](docs/jobs.md#an-evicted-pod). Set the Job's
/// `podReplacementPolicy` back to `Failed`.
inline constexpr const char* replacement_policy_changed_reason = "ReplacementPolicyChanged";

/// Running workload: The running Job now requests other claims than it holds. The change applies only if the Job is
/// suspended and started again.
inline constexpr const char* request_changed_reason = "RequestChanged";

/// Running workload: A Workflow was suspended after its start, and still holds its claims. Resume it, or
/// [stop it](docs/jobs.md#stop-a-running-job).
inline constexpr const char* paused_reason = "Paused";

/// Running workload: The Job runs without its claim, because the Job was not created with `suspend: true` or the claim
/// was deleted.
inline constexpr const char* started_without_prefix = "StartedWithout";

/// Running workload: Kueue starts the Job without a claim, so the Job does not count against the limit. See
/// [Kueue](docs/frameworks/kueue.md).
inline constexpr const char* managed_by_kueue_reason = "ManagedByKueue";

/// Running workload: An annotation has no effect, and the message says why.
inline constexpr const char* annotation_ignored_reason = "AnnotationIgnored";

/// Running workload: A dependency in `after` only waits until a unit is free, and takes none, so it limits nothing. Use
/// `for` to take a unit, or add `=1` to the dependency if you only want to wait.
inline constexpr const char* nothing_taken_reason = "NothingTaken";

/// Running workload: A holder's Pod has no node yet, or has a node but no started container.
///
/// The metrics use these reasons if Kubernetes gives none.
inline constexpr const char* not_scheduled_reason = "NotScheduled";
inline constexpr const char* container_creating_reason = "ContainerCreating";

}  // namespace konductor::jobs
