#include "operator/policies/replacement_check.hpp"

#include "core/model/claim_writes.hpp"
#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "core/model/wait_verdict.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/text.hpp"
#include "operator/claims/reasons.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <variant>

namespace konductor::engine {
namespace {

using core::PodController;

/// A claim is unsettled for a moment when its Pod succeeds. Decisions wait this long, so that the count does not drop.
constexpr auto max_decision_delay = std::chrono::seconds{1};
constexpr auto max_timeout_delay = std::chrono::minutes{1};
constexpr auto watch_poll = std::chrono::seconds{1};  // a bookmark of the watch makes no claim due

/// If the claims of a kind end with their Pods, the ClaimReconciler already removes those of replaced Pods.
bool follows_pods(const core::KindDeclaration& kind) {
  return kind.claim_owner != core::ClaimOwner::pod;
}

kube::Request record_controller(const core::KindDeclaration& kind, const core::Claim& claim, PodController controller,
                                kube::WallTime server_now) {
  const char* reason = controller == PodController::job ? job_pod_reason : replica_pod_reason;
  const auto message = fmt::format("this claim counts for pod {}, unless that Pod is replaced", claim.spec.pod_name);
  return core::confirm_pod_as_participant(kind, claim, reason, message, server_now);
}

std::string name_of_job(const core::KnownClaim& known) {
  if (const auto& job = known.notes.participant.job) return job->name;
  // The Pod may be gone. A Job without indexes names its Pods JOB-xxxxx.
  const std::string& pod = known.claim.spec.pod_name;
  return pod.substr(0, pod.rfind('-'));
}

PodEvidence::Watch place_in_watch(const PodTracker& pods, const std::string& uid) {
  if (pods.state(uid) == core::PodState::gone) return PodEvidence::Watch::left;
  return pods.is_in_watch(uid) ? PodEvidence::Watch::shown : PodEvidence::Watch::unseen;
}

/// `pod` is the Pod that has the name of the claim's Pod now, or null.
void note_pod(PodEvidence& evidence, core::KnownClaim& known, const nlohmann::json* pod) {
  const auto& spec = known.claim.spec;
  evidence.read = pod == nullptr ? core::PodState::gone : state_of_pod(*pod, spec.pod_uid);
  evidence.read_as_deleting = pod != nullptr && kube::find_path(*pod, "metadata.deletionTimestamp") != nullptr;
  evidence.job.reset();
  const auto owner = core::participant_of({spec.pod_name, spec.pod_uid}, pod);
  if (const auto* participant = std::get_if<core::Participant>(&owner)) evidence.controller = participant->controller;
  if (const auto* job = std::get_if<core::OwningJob>(&owner)) {
    evidence.controller = PodController::job;
    known.notes.participant.job = *job;
  }
}

}  // namespace

std::optional<PodController> recorded_controller(const core::Claim& claim) {
  const std::string& reason = claim.status.participant_reason;
  if (reason == job_pod_reason || reason == pod_finished_reason) return PodController::job;
  if (reason == replica_pod_reason) return PodController::replicas;
  return std::nullopt;
}

kube::Request write_participant(const core::KindDeclaration& kind, const core::Claim& claim,
                                const core::Participant& participant, kube::WallTime server_now) {
  if (follows_pods(kind) && participant.controller != PodController::other)
    return record_controller(kind, claim, participant.controller, server_now);
  return core::resolve_participant(kind, claim, participant, server_now);
}

bool ReplacementCheck::must_follow(const Entry& entry, const core::Claim& claim) const {
  // Claims that release 0.7.0 has stored have the warning, whatever the controller of their Pod is.
  const std::string& reason = claim.status.participant_reason;
  if (reason != job_pod_reason && reason != replica_pod_reason && reason != core::pod_is_participant_reason)
    return false;
  if (!follows_pods(use_.kind) || claim.names_itself || claim.participant != claim.spec.pod_uid) return false;
  if (!kube::is_dns_subdomain(claim.spec.pod_name)) return false;
  if (core::is_terminal(claim.status.phase) || claim.metadata.deleting) return false;
  if (!entry.is_live() || !core::may_count(*entry.primitive, claim)) return false;
  const auto& primitive = *entry.primitive->object;
  const auto round = core::has_rounds(primitive, use_.kind.wait) ? core::Round(claim.spec.round) : core::Round();
  return core::wait_verdict(primitive, use_.kind.wait, round).kind == core::WaitVerdict::Kind::waiting;
}

void ReplacementCheck::check(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& claims = states_[entry].claims;
  if (!must_follow(entry, claim)) {
    claims.erase(claim.metadata.key);
    return;
  }
  Followed& followed = claims[claim.metadata.key];
  if (followed.claim_uid != claim.metadata.uid) followed = {.claim_uid = claim.metadata.uid};
  PodEvidence& evidence = followed.evidence;
  const auto recorded = recorded_controller(claim);
  if (recorded) evidence.controller = recorded;
  if (const auto& found = known.notes.participant.found; found && !evidence.controller)
    evidence.controller = found->controller;
  evidence.watch = place_in_watch(use_.pods, claim.spec.pod_uid);
  evidence.terminated = evidence.terminated || use_.pods.was_deleted_while_running(claim.spec.pod_uid);
  evidence.watch_covers_read = followed.read_rv <= use_.pods.rv();
  followed.fate = fate_of(evidence);

  if (followed.fate == Fate::counts || followed.fate == Fate::finished) {
    followed.unsettled_since.reset();
    if (followed.fate == Fate::counts && recorded && !evidence.terminated) claims.erase(claim.metadata.key);
    return;
  }
  if (!followed.unsettled_since) followed.unsettled_since = now.mono;
  if (followed.fate == Fate::await_watch) return entry.due.add(known, now.mono + watch_poll);
  if (followed.fate != Fate::replaced) return send_lookup(entry, known, followed.fate == Fate::read_job, now);
  const core::PhaseChange denial{
      core::Phase::denied, pod_replaced_reason,
      fmt::format("its pod {} has failed or was deleted, so this claim no longer counts. The Pod that replaces it must "
                  "arrive again",
                  claim.spec.pod_name)};
  entry.defer_if_unsent(known, use_.writer.deny(entry, known, denial, Priority::end, now));
}

void ReplacementCheck::send_lookup(Entry& entry, core::KnownClaim& known, bool is_job, kube::Now now) {
  if (const auto at = known.next_request(); now.mono < at) return entry.due.add(known, at);
  const auto attempt = use_.outbox.try_send(Priority::end, [&] -> Outbox::Draft {
    const core::Claim& claim = known.claim;
    const kube::NamespacedName name{claim.metadata.name.ns, is_job ? name_of_job(known) : claim.spec.pod_name};
    return {SentReplacementLookup{{claim.spec.primitive, claim.metadata.key, claim.metadata.uid, name, is_job}},
            is_job ? kube::get({"batch", "v1", "jobs"}, name) : kube::get({"", "v1", "pods"}, name)};
  });
  if (!attempt.sent()) return entry.defer_if_unsent(known, attempt);
  known.notes.busy = true;
}

void ReplacementCheck::on_response(const SentReplacementLookup& sent, const Result<kube::Response>& response,
                                   kube::Now now) {
  auto* known = use_.claims.known(sent.claim_key, sent.claim_uid);
  if (known == nullptr) return;
  auto& entry = use_.primitives.entry(sent.primitive);
  known->notes.busy = false;
  entry.enqueue_claim(*known, now.mono);
  const auto found = states_[entry].claims.find(sent.claim_key);
  if (found == states_[entry].claims.end() || found->second.claim_uid != sent.claim_uid) return;
  Followed& followed = found->second;
  auto& last = known->notes.last_write;
  const auto operation = fmt::format("get {} {}", sent.is_job ? "jobs" : "pods", kube::to_string(sent.object));
  const auto object = kube::parse_response(response, operation);
  if (!object && object.error().code != Errc::not_found) {
    last.error = object.error().detail;
    return use_.back_off.after(last.retry, object.error(), now);
  }
  last.error.reset();
  const nlohmann::json* read = object ? &*object : nullptr;
  if (sent.is_job) {
    followed.evidence.job = evidence_of(read);
  } else {
    note_pod(followed.evidence, *known, read);
    if (read != nullptr)
      followed.read_rv = kube::parse_resource_version(kube::text_at(*read, "metadata.resourceVersion")).value_or(0);
  }
  if (!sent.is_job && followed.evidence.read == core::PodState::alive) {
    last.retry.poll_later(use_.back_off.first(), now.mono);
  } else {
    last.retry = {};
  }
}

bool ReplacementCheck::begin_decision(Entry& entry, kube::Now now) {
  State& state = states_[entry];
  // No claim becomes due when its primitive opens, so an unsettled claim is dropped here.
  std::erase_if(state.claims, [&](const auto& element) {
    const auto* known = use_.claims.known(element.first, element.second.claim_uid);
    return known == nullptr || (element.second.unsettled_since && !must_follow(entry, known->claim));
  });
  const auto is_settled = [](const auto& element) { return !element.second.unsettled_since; };
  if (std::ranges::all_of(state.claims, is_settled)) {
    state.unsettled_since.reset();
    return true;
  }
  if (!state.unsettled_since) state.unsettled_since = now.mono;
  const auto decide_at = *state.unsettled_since + max_decision_delay;
  if (now.mono >= decide_at) return true;
  entry.requeue_at(decide_at);
  return false;
}

/// Each operator counts a claim with the reason PodFinished without a look at its own watch of Pods, which may lag. So
/// that reason is written only after the denials of all Pods that the finished Pod may have replaced.
void ReplacementCheck::record(Entry& entry, kube::Now now) {
  const State& state = states_[entry];
  if (state.unsettled_since) return;
  for (const auto& [key, followed] : state.claims) {
    auto* known = use_.claims.known(key, followed.claim_uid);
    const auto controller = followed.evidence.controller.value_or(PodController::other);
    if (known == nullptr || controller == PodController::other) continue;
    const core::Claim& claim = known->claim;
    const bool has_finished = followed.fate == Fate::finished;
    if (!has_finished && recorded_controller(claim)) continue;
    const auto write = [&] -> Outbox::ClaimWrite {
      if (!has_finished) return {record_controller(use_.kind, claim, controller, now.server)};
      const auto message = fmt::format("pod {} has finished, and its Job does not replace it", claim.spec.pod_name);
      return {core::confirm_pod_as_participant(use_.kind, claim, pod_finished_reason, message, now.server)};
    };
    entry.requeue_if_unsent(*known, use_.outbox.try_write(*known, Priority::end, write, now.mono));
  }
}

bool ReplacementCheck::is_unsettled(const Entry& entry, const core::Claim& claim) const {
  const auto& claims = states_[entry].claims;
  const auto found = claims.find(claim.metadata.key);
  return found != claims.end() && found->second.unsettled_since.has_value();
}

kube::WallTime ReplacementCheck::decision_time(const Entry& entry, kube::Now now) const {
  auto time = now.server;
  for (const auto& [key, followed] : states_[entry].claims) {
    if (!followed.unsettled_since || now.mono >= *followed.unsettled_since + max_timeout_delay) continue;
    if (const auto* known = use_.claims.known(key, followed.claim_uid))
      time = std::min(time, kube::WallTime{kube::Duration{known->claim.spec.requested_at - 1}});
  }
  return time;
}

std::optional<core::PlanCondition> ReplacementCheck::find_problem(const Entry& entry) const {
  for (const auto& [key, followed] : states_[entry].claims) {
    if (!followed.unsettled_since || followed.fate == Fate::replaced) continue;
    const auto* known = use_.claims.known(key, followed.claim_uid);
    if (known == nullptr || !known->notes.last_write.fails_persistently()) continue;
    return core::PlanCondition{
        "Ready", core::ConditionStatus::false_, core::participants_unknown,
        fmt::format("{} is not counted, because the operator cannot find out whether its Pod was replaced: {}", key,
                    *known->notes.last_write.error)};
  }
  return std::nullopt;
}

}  // namespace konductor::engine
