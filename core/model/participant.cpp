#include "core/model/participant.hpp"

#include "kube/values/json_fields.hpp"
#include "kube/values/object_meta.hpp"
#include "kube/values/resource.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>

namespace konductor::core {
namespace {

using nlohmann::json;

constexpr std::string_view index_key = "batch.kubernetes.io/job-completion-index";
constexpr std::size_t max_index_digits = 10;
constexpr std::size_t max_uid_length = 64;
constexpr std::size_t max_job_name_length = 63;    // Kubernetes creates no Pods for a Job with a longer name
constexpr std::size_t max_pod_prefix_length = 58;  // Kubernetes cuts generateName to this length
constexpr std::size_t random_suffix_length = 5;    // random characters at the end of a Pod's name

bool is_index(const std::string& text) {
  const bool digits = std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
  return digits && !text.empty() && text.size() <= max_index_digits;
}

/// Returns the completion index of an Indexed Job's Pod. Kubernetes before 1.28 has only the annotation.
std::string index_of(const json& pod) {
  for (const char* where : {"metadata.labels", "metadata.annotations"}) {
    const json* all = kube::find_path(pod, where);
    const json* index = all == nullptr ? nullptr : kube::find_field(*all, index_key);
    if (index == nullptr || !index->is_string()) continue;
    const auto& text = index->get_ref<const std::string&>();
    if (is_index(text)) return text;
  }
  return {};
}

Participant by_pod(const NamedPod& pod, std::string why, PodController controller = PodController::other) {
  return {pod.uid, std::move(why), controller};
}

bool keeps_replicas(const kube::OwnerReference& owner) {
  if (owner.api_version == "v1") return owner.kind == "ReplicationController";
  if (!owner.api_version.starts_with("apps/")) return false;
  return owner.kind == "ReplicaSet" || owner.kind == "StatefulSet" || owner.kind == "DaemonSet";
}

/// Returns whether the name and UID are well-formed. The creator of a Pod can write anything into an owner reference.
bool may_exist(const kube::OwnerReference& owner) {
  return kube::is_dns_subdomain(owner.name) && !owner.uid.empty() && owner.uid.size() <= max_uid_length;
}

const kube::OwnerReference* controller_of(const kube::ObjectMeta& meta) {
  const auto& owners = meta.owner_references;
  const auto owner = std::ranges::find_if(owners, [](const auto& reference) { return reference.controller; });
  return owner == owners.end() ? nullptr : &*owner;
}

/// If the Job can have several successful Pods, returns why. Its Pods without an index then count separately, because a
/// retry cannot be told from another completion.
std::optional<std::string> find_reason_to_count_by_pod(const OwningJob& job, const json& object) {
  const auto subject = "Job " + job.name;
  const auto completions = kube::integer_at(object, "spec.completions");
  if (completions == 1) return std::nullopt;
  if (completions) return fmt::format("{} has {} completions without indexes", subject, *completions);
  // Without spec.completions, each of the Pods that run in parallel can succeed.
  if (kube::integer_at(object, "spec.parallelism").value_or(1) == 1) return std::nullopt;
  return subject + " does not set spec.completions";
}

/// Returns the part of a Pod's name that Kubernetes puts before the five random characters.
std::string pod_prefix(const std::string& job_name, const std::string& index) {
  if (index.empty()) return (job_name + "-").substr(0, max_pod_prefix_length);
  const std::string end = "-" + index + "-";
  return job_name.substr(0, max_pod_prefix_length - end.size()) + end;
}

std::string how_to_name(const KindDeclaration& kind) {
  std::string path = "spec." + kind.participant_field;
  for (const auto& command : kind.commands)
    if (const auto* flag = command.flag_for(path)) return fmt::format("--{} or {}", flag->name, path);
  return path;
}

}  // namespace

bool is_unresolved(const KindDeclaration& kind, const Claim& claim) noexcept {
  return !kind.participant_field.empty() && claim.participant.empty() && !is_terminal(claim.status.phase);
}

std::variant<Participant, OwningJob, GonePod> participant_of(const NamedPod& pod, const json* object) {
  const std::string subject = "pod " + pod.name;
  if (object == nullptr) return GonePod{subject + " was deleted before the operator could read it"};
  const auto meta = kube::parse_meta(*object);
  if (!meta || meta->uid != pod.uid) return GonePod{subject + " was deleted, and a new one has its name"};
  const auto* owner = controller_of(*meta);
  if (owner == nullptr) return by_pod(pod, subject + " belongs to no Job");
  if (owner->kind != "Job" || !owner->api_version.starts_with("batch/")) {
    const auto why = fmt::format("{} belongs to {} {}, which is not a Job", subject, owner->kind, owner->name);
    return by_pod(pod, kube::one_line(why), keeps_replicas(*owner) ? PodController::replicas : PodController::other);
  }
  if (!may_exist(*owner)) return by_pod(pod, subject + " belongs to a Job with an invalid name or UID");
  return OwningJob{owner->name, owner->uid, index_of(*object)};
}

std::optional<std::string> find_job_deletion(const OwningJob& job, const json* object) {
  const auto subject = "Job " + job.name;
  if (object == nullptr) return subject + " was deleted before the operator could read it";
  if (kube::text_at(*object, "metadata.uid") != job.uid) return subject + " was deleted, and a new one has its name";
  return std::nullopt;
}

JobIdentity identity_of(const OwningJob& job, const json& object) {
  JobIdentity identity{job.uid, find_reason_to_count_by_pod(job, object)};
  const auto meta = kube::parse_meta(object);
  const auto* owner = meta ? controller_of(*meta) : nullptr;
  if (owner == nullptr || owner->kind == "CronJob" || !may_exist(*owner)) return identity;
  if (job.name.size() <= max_job_name_length) identity.id = owner->uid + "/" + job.name;
  return identity;
}

Participant participant_of(const NamedPod& pod, const OwningJob& job, const JobIdentity& identity) {
  if (!job.index.empty()) return {identity.id + "/" + job.index, {}};
  return identity.why_by_pod ? by_pod(pod, *identity.why_by_pod, PodController::job) : Participant{identity.id, {}};
}

std::string identity_shown(const std::string& job_name, const NamedPod& pod, const std::string& participant) {
  const auto pod_name_fits = [&](const std::string& index) {
    const auto prefix = pod_prefix(job_name, index);
    return pod.name.size() == prefix.size() + random_suffix_length && pod.name.starts_with(prefix);
  };
  // The participant is "ID/INDEX", "ID", or the Pod's UID. An ID can contain a slash too, as in "UID/NAME", so the last
  // part counts as an index only if the Pod's name has that index.
  const auto slash = participant.rfind('/');
  if (slash != std::string::npos) {
    const auto index = participant.substr(slash + 1);
    if (is_index(index) && pod_name_fits(index)) return participant.substr(0, slash);
  }
  if (participant == pod.uid || !pod_name_fits(/*index=*/{})) return {};
  return participant;
}

std::optional<std::string> find_participant_warning(const Claim& claim) {
  if (claim.status.participant_reason.empty()) return std::nullopt;
  for (const json& entry : json::parse(claim.status.conditions, nullptr, /*allow_exceptions=*/false)) {
    if (kube::text_at(entry, "type") != participant_condition || kube::text_at(entry, "status") != "False") continue;
    const std::string& message = kube::text_at(entry, "message");
    if (message.empty()) return std::nullopt;
    return message;
  }
  return std::nullopt;
}

std::string by_pod_message(const KindDeclaration& kind, const std::string& why) {
  return fmt::format(
      "{}: this claim counts by its Pod, so a retry in another Pod would count again. To prevent that, name the "
      "participant with {}",
      why, how_to_name(kind));
}

std::string gone_message(const KindDeclaration& kind, const std::string& why) {
  return fmt::format(
      "{}: this claim is not counted, because it may be a retry of a counted one. To count it, create another {} that "
      "names the participant with {}; then delete this one",
      why, kind.claim.singular, how_to_name(kind));
}

}  // namespace konductor::core
