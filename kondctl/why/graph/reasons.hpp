#pragma once

/// The reasons of the causes that `kondctl why` finds. core/model/reasons.hpp has the shared ones.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::kondctl {

/// Cause: Other workloads hold the primitive, or the awaited work has not finished.
inline constexpr const char* in_use_reason = "InUse";
inline constexpr const char* in_progress_reason = "InProgress";

/// Cause: The work of the holders has ended, and Konductor has not freed their claims yet.
inline constexpr const char* holder_finished_reason = "HolderFinished";

/// Cause: A Job keeps its claims while it waits to replace a Pod that has failed.
inline constexpr const char* holder_back_off_reason = "HolderBackOff";

/// Cause: Within the last hour, work has repeatedly ended without a grant, because it was denied, did not wait, or
/// timed out.
inline constexpr const char* refused_repeatedly_reason = "RefusedRepeatedly";

/// Cause: This remark says that the [parallel Pods of a Job](docs/jobs.md#jobs-with-several-pods) share one unit.
inline constexpr const char* shared_unit_reason = "PodsShareUnit";

/// Cause: kondctl cannot see what a Pod waits for, for example because the Pod waits in a script. Read the Pod's log.
inline constexpr const char* not_followed_reason = "NotFollowed";

/// Cause: Workloads wait for each other, but kondctl cannot be certain that they are deadlocked.
inline constexpr const char* uncertain_deadlock_reason = "Circle";

/// Cause: The new Pods of a Deployment [wait for its old Pods](docs/pods.md#the-rollout-hangs).
inline constexpr const char* rollout_deadlock_reason = "RolloutDeadlock";

/// Cause: All holders are replicas, which hold their claims for as long as they run.
inline constexpr const char* held_by_replicas_reason = "HeldByReplicas";

/// Cause: Pods of a Deployment, StatefulSet, DaemonSet or ReplicaSet wait at a scheduling gate for a closed primitive.
/// Their replicas are missing, or their rollout stands still, until the primitive opens.
inline constexpr const char* replicas_missing_reason = "ReplicasMissing";

/// Cause: A workload needs several primitives that open and close, and kondctl has found no time at which all are open.
inline constexpr const char* no_common_opening_reason = "NoCommonOpening";

/// Cause: A workload holds a lock that others need, while it waits a long time for a rate.
inline constexpr const char* holder_throttled_reason = "HolderThrottled";

/// Cause: A holder has `until: Ready` and no `ready-timeout`, and does not become ready.
inline constexpr const char* holder_not_ready_reason = "HolderNotReady";

/// Cause: A holder was deleted with `--cascade=orphan`, and its Pod keeps the claim.
inline constexpr const char* orphaned_reason = "Orphaned";

/// Cause: `konductor jobs` or `konductor pods` has no leader, or does not respond.
inline constexpr const char* no_jobs_controller_reason = "NoJobsController";
inline constexpr const char* no_pods_controller_reason = "NoPodsController";

/// Cause: The controller in a holder's `managedBy` has not reported a Pod, or has not reported that the holder has
/// finished.
inline constexpr const char* awaits_controller_reason = "AwaitsController";

/// Cause: This kondctl lacks the plugin for the kind, or the plugin cannot describe the object.
inline constexpr const char* plugin_missing_reason = "PluginMissing";
inline constexpr const char* plugin_failed_reason = "PluginFailed";

/// Cause: The operator or the Pod lacks a permission.
inline constexpr const char* forbidden_reason = "Forbidden";

/// Cause: You lack the permission to read an object, so kondctl cannot follow the causes any further.
inline constexpr const char* hidden_reason = "Hidden";

/// Cause: A Job or a primitive has failed.
inline constexpr const char* failed_reason = "Failed";

/// Cause: The limit of the primitive is 0.
inline constexpr const char* not_granting_reason = "NotGranting";

/// Cause: A person or Kueue keeps a Job suspended, or a person has stopped a gated Pod.
inline constexpr const char* suspended_reason = "Suspended";

/// Cause: A Pod cannot be scheduled, cannot get its image, crashes, or starts no container.
inline constexpr const char* not_running_reason = "PodNotRunning";

/// Cause: A deleted Pod still exists after its grace period. Its
/// [node may be lost](docs/how-it-works.md#a-node-is-lost).
inline constexpr const char* pod_terminating_reason = "PodTerminating";

/// Cause: The work in a Pod has finished, but a sidecar keeps the Pod running.
inline constexpr const char* sidecar_reason = "SidecarRunning";

/// Cause: A gated Pod also has the scheduling gate of another controller.
inline constexpr const char* other_gate_reason = "OtherGate";

/// Cause: This remark says that a gated Pod's wait counts against the `activeDeadlineSeconds` of its Job.
///
/// This reason and the next six are only in WorkerNode::remarks.
inline constexpr const char* deadline_reason = "ActiveDeadline";

/// Cause: This remark says when all primitives that a workload needs are next open at the same time.
inline constexpr const char* common_opening_reason = "CommonOpening";

/// Cause: This remark says that kondctl cannot know whether the primitives that a workload needs are ever open at the
/// same time.
inline constexpr const char* unknown_opening_reason = "CommonOpeningUnknown";

/// Cause: This remark says that a waiting workload keeps its locks, because it has given them back three times.
inline constexpr const char* keeps_locks_reason = "KeepsLocks";

/// Cause: This remark says that a PriorityClass does not change the order of the queue. Use the annotation `priority`.
inline constexpr const char* priority_class_reason = "PriorityClassIgnored";

/// Cause: This remark says that [a rule](docs/impose.md) imposes the limit on the Pod.
inline constexpr const char* imposed_reason = "Imposed";

/// Cause: This remark says that replicas wait for another Deployment without `:Available`, so they cannot start during
/// its rollouts.
inline constexpr const char* awaits_rollout_reason = "WaitsForRollout";

/// Cause: This remark says that a label gives a scheduling gate to a Pod that never finishes, so the Pod keeps its
/// claim.
///
/// This reason is only in PrimitiveNode::remark.
inline constexpr const char* labelled_replica_reason = "LabelGatesReplica";

}  // namespace konductor::kondctl
