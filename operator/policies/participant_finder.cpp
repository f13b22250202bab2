#include "operator/policies/participant_finder.hpp"

#include "core/model/apply_manifests.hpp"
#include "core/model/claim_writes.hpp"
#include "core/model/participant.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"
#include "operator/claims/reasons.hpp"
#include "operator/policies/replacement_check.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cstddef>
#include <fmt/format.h>
#include <memory>
#include <utility>
#include <variant>

// Each call of find() takes one step of a claim's search, and each response makes the claim due for the next call:
// 1. GET the Pod. That yields the participant, or the Job that controls the Pod (`search.job`).
// 2. GET that Job, unless `jobs_` has its identity. That yields the participant (`search.found`).
// 3. Write the participant on the claim.
//
// If the Pod or the Job is gone, other claims may still reveal the participant. Otherwise the claim is *lost* and is
// never counted, and `search.gone` says why.
namespace konductor::engine {
namespace {

using nlohmann::json;

/// The plugin's timeouts wait this long for the participant of a claim. The time restarts when the leader changes.
constexpr auto lookup_timeout = std::chrono::minutes{1};
constexpr std::size_t max_cached_jobs = 1000;
constexpr std::size_t max_example_size = 1000;

/// Any user can create a Pod that names any Job's UID. So a cached result applies only to Pods of the same namespace
/// that give the same name and UID of the Job.
std::string job_cache_key(const core::Claim& claim, const core::OwningJob& job) {
  return kube::to_string(claim.spec.primitive) + "/" + claim.metadata.name.ns + "/" + job.name + "/" + job.uid;
}

core::NamedPod pod_of(const core::Claim& claim) {
  return {claim.spec.pod_name, claim.spec.pod_uid};
}

/// Returns null for a 404.
Result<std::unique_ptr<const json>> object_or_null(const Result<kube::Response>& response,
                                                   const std::string& operation) {
  if (!response) return std::unexpected(response.error());
  const auto object = kube::classify(*response, operation);
  if (object) return std::make_unique<const json>(*object);
  if (object.error().code == Errc::not_found) return std::unique_ptr<const json>();
  return std::unexpected(object.error());
}

/// Returns the participant of another claim of the same Pod. For example, another container may have created that claim
/// before the Pod was deleted. A participant that a claim names in its own spec applies only to that claim.
std::optional<core::Participant> participant_of_sibling(const std::vector<core::KnownClaim*>& of_pod,
                                                        const core::Claim& claim) {
  for (const auto* other : of_pod) {
    const bool is_sibling =
        other->claim.metadata.name.ns == claim.metadata.name.ns && other->claim.metadata.uid != claim.metadata.uid;
    if (!is_sibling || other->claim.names_itself) continue;
    if (other->claim.status.reason == pod_replaced_reason) continue;
    const auto controller = recorded_controller(other->claim).value_or(core::PodController::other);
    if (!other->claim.participant.empty()) return core::Participant{other->claim.participant, {}, controller};
    if (other->notes.participant.found) return other->notes.participant.found;
  }
  return std::nullopt;
}

enum class CountedBy { job, controller };

/// Returns the JobIdentity::id under which other Pods of the Job `ns`/`job_name` are already counted, or an empty
/// string. `by` selects the type of id: the Job's own UID, or an id of the Job's controller.
std::string existing_job_id(const std::vector<core::KnownClaim*>& of_primitive, const std::string& ns,
                            const std::string& job_name, CountedBy by) {
  for (const auto* other : of_primitive) {
    if (other->claim.metadata.name.ns != ns || other->claim.names_itself || other->claim.participant.empty()) continue;
    auto id = core::identity_shown(job_name, pod_of(other->claim), other->claim.participant);
    const bool by_controller = id.contains('/');  // a UID has no slash
    if (!id.empty() && by_controller == (by == CountedBy::controller)) return id;
  }
  return {};
}

/// Returns the participant of a Pod whose Job is gone. This needs a completion index, or other Pods of the Job whose
/// participants are known. If the Job is created again, its new Pods are counted in the same way.
std::optional<core::Participant> participant_without_job(const std::vector<core::KnownClaim*>& of_primitive,
                                                         const core::Claim& claim, const core::OwningJob& job) {
  auto id = existing_job_id(of_primitive, claim.metadata.name.ns, job.name, CountedBy::controller);
  const bool job_counts = std::ranges::any_of(of_primitive, [&](const core::KnownClaim* other) {
    return other->claim.participant == job.uid && !other->claim.names_itself &&
           other->claim.metadata.name.ns == claim.metadata.name.ns;
  });
  if (id.empty() && (job_counts || !job.index.empty())) id = job.uid;
  if (id.empty()) return std::nullopt;
  return core::participant_of(pod_of(claim), job, {id, {}});
}

bool is_lost_reason(const std::string& reason) {
  return reason == pod_lost || reason == job_lost;
}

bool is_lost(const core::KnownClaim& known) {
  return known.notes.participant.gone || is_lost_reason(known.claim.status.participant_reason);
}

bool is_countable(const core::KnownClaim& known, const core::Primitive& primitive) {
  return !known.is_ending() && core::may_count(primitive, known.claim);
}

}  // namespace

void ParticipantFinder::find(Entry& entry, core::KnownClaim& known, kube::Now now) {
  unresolved_[entry].insert(known.claim.metadata.key);
  if (!entry.is_live() || !is_countable(known, *entry.primitive)) return;
  auto& search = known.notes.participant;
  const core::Claim& claim = known.claim;
  if (is_lost_reason(claim.status.participant_reason)) return;  // the claim already says that it is never counted
  if (search.job && !search.found) resolve_from_cache(entry, known);
  if (const auto at = known.next_request(); now.mono < at) return entry.due.add(known, at);
  if (search.found) {
    const auto write = [&] -> Outbox::ClaimWrite {
      return {write_participant(use_.kind, claim, *search.found, now.server)};
    };
    return entry.defer_if_unsent(known, use_.outbox.try_write(known, Priority::end, write, now.mono));
  }
  if (!search.job && !kube::is_dns_subdomain(claim.spec.pod_name))
    search.gone = "spec.pod.name is not a valid name of a Pod";
  if (!search.gone) return send_lookup(entry, known, now);
  explain(entry, known, search.job ? job_lost : pod_lost, core::gone_message(use_.kind, *search.gone), now);
}

void ParticipantFinder::resolve_from_cache(const Entry& entry, core::KnownClaim& known) const {
  auto& search = known.notes.participant;
  if (const auto job = jobs_.find(job_cache_key(known.claim, *search.job)); job != jobs_.end()) {
    search.found = core::participant_of(pod_of(known.claim), *search.job, job->second);
  } else if (!search.job->index.empty() && forbidden_jobs_.message(known.claim.metadata.name.ns)) {
    // RBAC forbids reading the Job. The completion index still identifies the Pod, unless the Job is created again.
    search.found = participant_without_job(use_.claims.of(entry.name), known.claim, *search.job);
  }
}

void ParticipantFinder::send_lookup(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto& job = known.notes.participant.job;
  auto& forbidden = job ? forbidden_jobs_ : forbidden_pods_;
  const auto& ns = known.claim.metadata.name.ns;
  if (!forbidden.may_send(ns, now.mono)) {
    entry.due.add(known, forbidden.next_probe(ns, now.mono));
    return explain(entry, known, job ? jobs_forbidden : pods_forbidden,
                   fmt::format("this claim is not counted until its participant is known, and the API server refuses "
                               "the lookup: {}. Run {}, or create a new claim that names the participant in spec.{}",
                               *forbidden.message(ns), core::apply_manifests, use_.kind.participant_field),
                   now);
  }
  const auto attempt = use_.outbox.try_send(Priority::end, [&] -> Outbox::Draft {
    const core::Claim& claim = known.claim;
    const kube::NamespacedName name{ns, job ? job->name : claim.spec.pod_name};
    return {SentParticipantLookup{claim.spec.primitive, claim.metadata.key, claim.metadata.uid, name, job.has_value()},
            job ? kube::get({"batch", "v1", "jobs"}, name) : kube::get_metadata({"", "v1", "pods"}, name)};
  });
  if (!attempt.sent()) return entry.defer_if_unsent(known, attempt);
  forbidden.begin_attempt(ns);
  known.notes.busy = true;
}

/// Writes on the claim why its participant is unknown, once for each reason.
void ParticipantFinder::explain(Entry& entry, core::KnownClaim& known, const std::string& reason,
                                const std::string& message, kube::Now now) {
  auto& search = known.notes.participant;
  if (search.reason != reason) {
    search.reason = reason;
    search.explained = false;
  }
  if (search.explained || known.claim.status.participant_reason == reason) return;
  const auto write = [&] -> Outbox::ClaimWrite {
    return {core::explain_unresolved(use_.kind, known.claim, reason, message, now.server)};
  };
  const auto attempt = use_.outbox.try_write(known, Priority::cleanup, write, now.mono);
  if (!attempt.sent()) return entry.defer_if_unsent(known, attempt);
  search.explained = true;
}

void ParticipantFinder::drop_resolved(const Entry& entry) {
  std::erase_if(unresolved_[entry], [this](const std::string& key) {
    const auto* known = use_.claims.known(key);
    return known == nullptr || !core::is_unresolved(use_.kind, known->claim);
  });
}

void ParticipantFinder::on_response(const SentParticipantLookup& sent, const Result<kube::Response>& response,
                                    kube::Now now) {
  const bool is_job = sent.is_job;
  const auto& ns = sent.object.ns;
  const auto object = object_or_null(response, (is_job ? "get jobs " : "get pods ") + kube::to_string(sent.object));
  // RBAC applies to a whole namespace, so one refusal also pauses the lookups for the other claims there.
  auto& forbidden = is_job ? forbidden_jobs_ : forbidden_pods_;
  const auto probe_at = now.mono + use_.back_off.max_delay();
  const bool allowed_again = forbidden.on_result(ns, object ? nullptr : &object.error(), probe_at);
  if (allowed_again) use_.primitives.resync_namespace(ns);
  auto* known = use_.claims.known(sent.claim_key, sent.claim_uid);
  // If the claim was forgotten and came back in the meantime, its notes are new and name no Job.
  if (known == nullptr || (is_job && !known->notes.participant.job)) return;
  auto& entry = use_.primitives.entry(sent.primitive);
  known->notes.busy = false;
  if (object) {
    known->notes.last_write.retry = {};
    if (is_job) learn_from_job(entry, *known, object->get());
    if (!is_job) learn_from_pod(*known, sent.object.name, object->get());
  } else {
    entry.enqueue();
    const Error& error = object.error();
    // A 403 needs no back-off for the claim, because `forbidden` already delays the next lookup.
    if (error.code == Errc::forbidden) {
      use_.journal.log(Journal::Level::warning, error.detail);
    } else {
      known->notes.last_write.error = error.detail;
      use_.back_off.after(known->notes.last_write.retry, error, now);
    }
  }
  entry.due.add(*known, now.mono);
}

void ParticipantFinder::learn_from_pod(core::KnownClaim& known, const std::string& pod_name, const json* pod) const {
  auto& search = known.notes.participant;
  auto result = core::participant_of({pod_name, known.claim.spec.pod_uid}, pod);
  if (auto* job = std::get_if<core::OwningJob>(&result)) search.job = std::move(*job);
  if (auto* participant = std::get_if<core::Participant>(&result)) search.found = std::move(*participant);
  if (auto* gone = std::get_if<core::GonePod>(&result)) {
    search.found = participant_of_sibling(use_.claims.of_pod(known.claim.spec.pod_uid), known.claim);
    if (!search.found) search.gone = std::move(gone->why);
  }
}

void ParticipantFinder::learn_from_job(const Entry& entry, core::KnownClaim& known, const json* job) {
  auto& search = known.notes.participant;
  const auto& owner = *search.job;
  const auto& claims = use_.claims.of(entry.name);
  if (auto gone = core::find_job_deletion(owner, job)) {
    search.found = participant_of_sibling(use_.claims.of_pod(known.claim.spec.pod_uid), known.claim);
    if (!search.found) search.found = participant_without_job(claims, known.claim, owner);
    if (!search.found) search.gone = std::move(gone);
    return;
  }
  auto identity = core::identity_of(owner, *job);
  if (identity.id != owner.uid) {
    // Earlier releases counted a Job by its own UID, even if a controller can create the Job again. A Job that is
    // already counted by its UID keeps that identity.
    auto before = existing_job_id(claims, known.claim.metadata.name.ns, owner.name, CountedBy::job);
    if (!before.empty()) identity.id = std::move(before);
  }
  search.found = core::participant_of(pod_of(known.claim), owner, identity);
  if (jobs_.size() >= max_cached_jobs) jobs_.clear();  // bounds the memory; the Jobs are then read again
  // Without `completions`, the identity depends on `parallelism`, which can change. So it is not remembered.
  if (kube::integer_at(*job, "spec.completions")) jobs_[job_cache_key(known.claim, owner)] = std::move(identity);
}

std::string ParticipantFinder::explain_unresolved_participant(const core::KnownClaim& known) const {
  const auto& search = known.notes.participant;
  if (known.notes.last_write.fails_persistently()) return *known.notes.last_write.error;
  if (search.gone) return *search.gone;
  const auto& reason = search.reason.empty() ? known.claim.status.participant_reason : search.reason;
  if (reason == pod_lost)
    return fmt::format("its pod {} was deleted before the operator could read it", known.claim.spec.pod_name);
  if (reason == job_lost)
    return fmt::format("the Job of its pod {} was deleted before the operator could read it",
                       known.claim.spec.pod_name);
  const auto& forbidden = reason == jobs_forbidden ? forbidden_jobs_ : forbidden_pods_;
  return forbidden.message(known.claim.metadata.name.ns)
      .value_or("the API server refused the lookup; the operator tries again");
}

/// Each decision calls this, so it must not scan all claims.
std::vector<const core::KnownClaim*> ParticipantFinder::unresolved(const Entry& entry) const {
  std::vector<const core::KnownClaim*> all;
  for (const auto& key : unresolved_[entry]) {
    const auto* known = use_.claims.known(key);
    if (known != nullptr && known->claim.spec.primitive == entry.name && core::is_unresolved(use_.kind, known->claim) &&
        is_countable(*known, *entry.primitive))
      all.push_back(known);
  }
  return all;
}

bool ParticipantFinder::is_searching(const Entry& entry) const {
  return std::ranges::any_of(unresolved(entry), [](const core::KnownClaim* known) { return !is_lost(*known); });
}

std::optional<core::PlanCondition> ParticipantFinder::find_counting_problem(const Entry& entry, kube::Now now) const {
  std::size_t unknown = 0;
  std::size_t gone = 0;
  std::string example;
  const auto claims = unresolved(entry);
  for (const auto* known : claims) {
    const auto unwritable = use_.outbox.forbidden_writes().message(known->claim.metadata.name.ns);
    const bool explained = !known->notes.participant.reason.empty() || !known->claim.status.participant_reason.empty();
    if (!explained && !known->notes.last_write.fails_persistently() && !unwritable) continue;
    if (is_lost(*known)) ++gone;
    if (unknown == 0) {
      const std::string cause = unwritable ? *unwritable : explain_unresolved_participant(*known);
      example = fmt::format("{}: {}", known->claim.metadata.key, cause);
    }
    ++unknown;
  }
  if (unknown == 0) {
    const bool has_just_begun = !claims.empty() && now.mono < use_.led_since + lookup_timeout;
    return has_just_begun ? core::stored_refusal(*entry.primitive, core::participants_unknown) : std::nullopt;
  }
  const auto& noun = unknown == 1 ? use_.kind.claim.singular : use_.kind.claim.plural;
  std::string message =
      fmt::format("{} {} cannot be counted yet, because the operator cannot identify or record the participant: {}",
                  unknown, noun, kube::one_line(example, max_example_size));
  if (gone > 0)
    message += fmt::format("; {} of them will never be counted: their condition Participant says what to do", gone);
  return core::PlanCondition{"Ready", core::ConditionStatus::false_, core::participants_unknown, std::move(message)};
}

kube::WallTime ParticipantFinder::decision_time(const Entry& entry, kube::Now now) const {
  auto time = now.server;
  for (const auto* known : unresolved(entry)) {
    const auto since = std::max(known->notes.first_seen, use_.led_since);
    if (is_lost(*known) || now.mono >= since + lookup_timeout) continue;
    time = std::min(time, kube::WallTime{kube::Duration{known->claim.spec.requested_at - 1}});
  }
  return core::plan_time(*entry.primitive, time);
}

}  // namespace konductor::engine
