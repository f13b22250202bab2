#pragma once

#include "core/model/claim.hpp"
#include "core/model/kind.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <variant>

/// The participant of a claim that names a Pod, and no participant itself. These functions find it out from the Pod and
/// its Job. They do no I/O: ParticipantFinder sends the requests.
namespace konductor::core {

struct Participant {
  std::string id;
  std::string why_by_pod;  // a clause that says why a retry would count as another participant; empty: it would not
};

/// The Pod no longer exists, so nobody can find out its participant.
struct GonePod {
  std::string why;  // a clause for a message
};

/// The Job that controls a Pod.
struct OwningJob {
  std::string name;
  std::string uid;
  std::string index;  // the Pod's completion index; empty: it has none
};

/// Returns whether it is still open whom this claim stands for.
[[nodiscard]] bool is_unresolved(const KindDeclaration& kind, const Claim& claim) noexcept;

/// The identity that all Pods of a Job share.
struct JobIdentity {
  std::string id;          // the participant; if Pods have an index, each of them is "ID/INDEX"
  std::string why_by_pod;  // a clause: why Pods without an index are not one participant; empty: they are
};

/// The Pod that a claim names.
struct NamedPod {
  std::string name;
  std::string uid;
};

/// `object` is the Pod of that name, or at least its metadata. It is null if there is none. Returns an OwningJob if
/// only that Job can tell the participant.
std::variant<Participant, OwningJob, GonePod> participant_of(const NamedPod& pod, const nlohmann::json* object);

/// Returns why nobody can ask that Job any more, or an empty text. `object` is the Job that has this name now, or null.
std::string why_job_is_gone(const OwningJob& job, const nlohmann::json* object);

/// The identity is the Job's UID. But if a controller owns the Job, it may create the Job again under the same name, as
/// JobSet does when it restarts. Then the identity is the UID of that controller and the Job's name. Each Job of a
/// CronJob stands for itself.
JobIdentity identity_of(const OwningJob& job, const nlohmann::json& object);

/// Returns the participant of this Pod, which belongs to the Job.
Participant participant_of(const NamedPod& pod, const OwningJob& job, const JobIdentity& identity);

/// Returns the JobIdentity::id that `participant` was made from, if the Pod's name shows that it belongs to a Job
/// called `job_name`. Otherwise returns an empty text.
std::string identity_shown(const std::string& job_name, const NamedPod& pod, const std::string& participant);

/// Returns the message of the claim's condition Participant if that is False: the claim counts, but perhaps not as its
/// owner means it. Otherwise returns an empty text.
std::string participant_warning(const Claim& claim);

/// The message about a retry that would count again, and how to prevent that by naming the participant.
std::string by_pod_message(const KindDeclaration& kind, const std::string& why);

/// The message about a claim that is not counted because its Pod or that Pod's Job is gone.
std::string gone_message(const KindDeclaration& kind, const std::string& why);

}  // namespace konductor::core
