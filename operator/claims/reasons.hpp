#pragma once

/// The reasons that only the operator writes. core/model/reasons.hpp has those that it shares with other programs.
/// The comments that begin with a tag become docs/reference/reasons.md: see packaging/docs/reasons_page.py.
namespace konductor::engine {

/// Not ready: The operator has no plugin for this kind. The plugin was removed, or the operator's log says why it was
/// `refused`.
inline constexpr const char* no_plugin = "NoPlugin";

/// Not ready: The plugin hangs in several namespaces, or its process cannot start. Check the operator's log and
/// resource limits.
inline constexpr const char* plugin_unavailable = "PluginUnavailable";

/// Not ready: Other objects of this namespace make the plugin hang or crash. Correct or delete those objects.
inline constexpr const char* namespace_throttled = "NamespaceThrottled";

/// Not ready: A webhook or policy refuses the operator's write to the status of a waiting claim. Correct the webhook or
/// policy, or delete the claim.
///
/// That write binds the claim to its primitive's UID.
inline constexpr const char* claim_not_marked_reason = "ClaimNotMarked";

/// Participant: The timeout has passed, but the operator cannot list the claims to decide whether the primitive has
/// failed.
inline constexpr const char* claims_not_listed_reason = "ClaimsNotListed";

/// Not ready: More than 20,000 claims are waiting, and the operator serves the additional claims later. If the
/// primitive counts participants, its timeout does not expire until you delete its old claims.
inline constexpr const char* too_many_claims_reason = "TooManyClaims";

/// Participant: The claim has no owner and is older than its primitive, so it is denied. Delete the claim, and arrive
/// again.
inline constexpr const char* older_reason = "Older";

/// Ended claim: The plugin asks the holder to give up the claim. Stop the work, and release the claim.
///
/// This is the reason of a revocation if the plugin gives none.
inline constexpr const char* revoking_reason = "Revoking";

/// Participant: The operator may not read Pods or Jobs, so the claim is not counted.
/// [Apply the roles again](docs/troubleshooting.md#apply-the-crds-and-roles-again).
inline constexpr const char* pods_forbidden = "PodsForbidden";
inline constexpr const char* jobs_forbidden = "JobsForbidden";

/// Participant: The claim's Pod or Job was deleted before the operator read it, so the claim is not counted.
inline constexpr const char* pod_lost = "PodGone";
inline constexpr const char* job_lost = "JobGone";

/// Participant: The claim counts for its Pod, unless the Pod's controller replaces that Pod. Nothing is wrong.
inline constexpr const char* job_pod_reason = "PodOfJob";
inline constexpr const char* replica_pod_reason = "PodIsReplica";

/// Participant: The claim's Pod has done its work, so the claim still counts after the Pod is deleted.
inline constexpr const char* pod_finished_reason = "PodFinished";

/// Participant: The claim is denied, because its Pod has failed or was deleted before the wait was over. The Pod that
/// replaces it must arrive again.
inline constexpr const char* pod_replaced_reason = "PodReplaced";

/// Warning: The object was copied from a cluster with higher resourceVersions. If it came from a backup, follow
/// [the guide to backups](docs/backup.md).
inline constexpr const char* ledger_rebased_reason = "LedgerRebased";

/// Warning: A plugin lacks its permissions or admission policies.
/// [Apply its manifests](docs/using-plugins.md#the-installation-fails). This Event is about the CRD, in the namespace
/// `default`.
inline constexpr const char* plugin_manifests_missing_reason = "PluginManifestsMissing";

}  // namespace konductor::engine
