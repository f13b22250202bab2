#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <optional>
#include <string>
#include <variant>

/// These functions derive the participant of a claim that names none from the claim's Pod and Job, without I/O.
namespace konductor::core {

/// The type of a Pod's controller, by when it replaces the Pod.
enum class PodController {
  other,    // none, or one whose rules are unknown
  job,      // replaces the Pod unless it succeeds
  replicas  // a ReplicaSet, ReplicationController, StatefulSet or DaemonSet, which always replaces the Pod
};

struct Participant {
  std::string id;
  std::optional<std::string> why_by_pod;  // if `id` is the Pod's UID, so that a retry is another participant: why
  PodController controller = PodController::other;  // only set if `id` is the Pod's UID
};

/// The Pod no longer exists, so its participant cannot be derived.
struct GonePod {
  std::string why;  // a clause for a message
};

struct OwningJob {
  std::string name;
  std::string uid;
  std::string index;  // the Pod's completion index; empty: it has none
};

/// Returns whether the claim needs a participant, and has none yet.
[[nodiscard]] bool is_unresolved(const KindDeclaration& kind, const Claim& claim) noexcept;

/// The identity that all Pods of a Job share.
struct JobIdentity {
  std::string id;                         // the participant; if Pods have an index, each of them is "ID/INDEX"
  std::optional<std::string> why_by_pod;  // if each Pod without an index counts separately: why
};

struct NamedPod {
  std::string name;
  std::string uid;
};

/// Derives the participant from the Pod. `object` is the Pod that has this name now, or its metadata; null if there is
/// none. Returns an OwningJob if that Job must be read next, for find_job_deletion() and identity_of().
std::variant<Participant, OwningJob, GonePod> participant_of(const NamedPod& pod, const nlohmann::json* object);

/// Returns a message if the Job was deleted or replaced. `object` is the Job of that name now, or null.
[[nodiscard]] std::optional<std::string> find_job_deletion(const OwningJob& job, const nlohmann::json* object);

/// The identity is the Job's UID. But a controller such as JobSet may recreate its Job under the same name, so an owned
/// Job is identified by its controller's UID and its own name. The Jobs of a CronJob keep their own UIDs.
JobIdentity identity_of(const OwningJob& job, const nlohmann::json& object);

/// Combines the Job's identity with the Pod's completion index.
Participant participant_of(const NamedPod& pod, const OwningJob& job, const JobIdentity& identity);

/// The reverse of participant_of(): returns the JobIdentity::id in `participant`, if the Pod's name shows that it
/// belongs to a Job called `job_name`. Otherwise returns an empty string.
std::string identity_shown(const std::string& job_name, const NamedPod& pod, const std::string& participant);

/// Returns the message of the claim's condition Participant if that condition is False and has a message. Such a claim
/// is counted, but perhaps not as its owner intends.
[[nodiscard]] std::optional<std::string> find_participant_warning(const Claim& claim);

/// The message about a retry that would count again, and how to prevent that by naming the participant.
std::string by_pod_message(const KindDeclaration& kind, const std::string& why);

/// The message about a claim that is not counted because its Pod or that Pod's Job is gone.
std::string gone_message(const KindDeclaration& kind, const std::string& why);

}  // namespace konductor::core
