#include "operator/engine/pod_checker.hpp"

#include "core/decision/holder_liveness.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::engine {
namespace {

std::string pod_named_by(const core::Claim& claim) {
  return claim.metadata.name.ns + "/" + claim.spec.pod_name;
}

bool names_no_pod(const core::KnownClaim& known) {
  return known.notes.names_no_pod || !kube::is_dns_subdomain(known.claim.spec.pod_name);
}

}  // namespace

void PodChecker::look_up_pod(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (claim.spec.pod_uid.empty() || !use_.pods.is_unresolved(claim.spec.pod_uid)) return;
  if (names_no_pod(known)) {
    // No Pod has this name, so the claim's Pod is gone. Other claims may have the correct name for the same UID.
    known.notes.pod = core::PodState::gone;
    return;
  }
  send_lookup(entry, known, Priority::end, now);
}

std::optional<core::WorkResult> PodChecker::read_result(Entry& entry, core::KnownClaim& known, Priority priority,
                                                        kube::Now now) {
  const std::string& uid = known.claim.spec.pod_uid;
  if (names_no_pod(known) || use_.pods.was_deleted_while_running(uid)) return core::WorkResult::unknown;
  const auto result = use_.pods.result(uid);
  if (!result) send_lookup(entry, known, priority, now);
  return result;
}

void PodChecker::send_lookup(Entry& entry, core::KnownClaim& known, Priority priority, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& pods = use_.pods;
  if (const auto at = pods.next_lookup(claim.spec.pod_uid, now.mono); now.mono < at) return entry.due.add(known, at);
  const auto attempt = use_.outbox.try_send(priority, [&] -> Outbox::Draft {
    return {SentPodLookup{pod_named_by(claim), claim.spec.pod_uid},
            kube::get({"", "v1", "pods"}, {claim.metadata.name.ns, claim.spec.pod_name})};
  });
  if (!attempt.sent()) return entry.defer_if_unsent(known, attempt);
  pods.begin_lookup(claim.spec.pod_uid);
}

void PodChecker::note_missing_pod(const SentPodLookup& sent) {
  for (auto* known : use_.claims.of_pod(sent.pod_uid))
    if (pod_named_by(known->claim) == sent.pod) known->notes.names_no_pod = true;
}

void PodChecker::on_lookup_response(const SentPodLookup& sent, const Result<kube::Response>& response, kube::Now now) {
  auto& pods = use_.pods;
  pods.end_lookup(sent.pod_uid);
  // If no claim names the Pod any longer, PodTracker has dropped its state, and the response is of no use.
  if (!pods.is_referenced(sent.pod_uid)) return;
  auto& retry = pods.retry(sent.pod_uid);
  const auto pod = kube::parse_response(response, "get pods " + sent.pod);
  // A result that cannot be read must not keep the claim of a Pod that has ended.
  if (!pod && !is_retryable(pod.error().code)) pods.set_result(sent.pod_uid, core::WorkResult::unknown);
  if (!pod && pod.error().code != Errc::not_found) return use_.back_off.after(retry, pod.error(), now);
  const auto state = pod ? state_of_pod(*pod, sent.pod_uid) : core::PodState::gone;
  if (state == core::PodState::gone) {
    // The claim may have a wrong name for a running Pod. So only the claims with this very name are affected.
    note_missing_pod(sent);
    retry = {};
    return;
  }
  const auto rv = kube::text_at(*pod, "metadata.resourceVersion");
  pods.set_state(sent.pod_uid, state, kube::parse_resource_version(rv).value_or(0));
  pods.set_result(sent.pod_uid, core::result_of_pod(*pod));
  if (state == core::PodState::alive) {
    retry.poll_later(use_.back_off.first(), now.mono);  // the watch does not show this Pod yet
  } else {
    retry = {};
  }
}

kube::Duration PodChecker::liveness_interval(const Entry& entry, const core::Claim& claim) const {
  // The interval is the TTL that the claim would have with lifetime TTL.
  return core::requested_ttl(claim, entry.primitive ? entry.primitive->ttl : 0, use_.settings.default_ttl);
}

void PodChecker::check_liveness(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& liveness = known.notes.liveness;
  if (liveness.in_flight) return;
  if (!kube::is_dns_subdomain(claim.spec.pod_name)) {
    liveness.known = true;  // no Pod can have this name, so there is nothing to read
    return;
  }
  if (!liveness.next_poll) liveness.next_poll = now.mono + liveness_interval(entry, claim);
  if (now.mono < *liveness.next_poll) return entry.due.add(known, *liveness.next_poll);
  const auto attempt = use_.outbox.try_send(Priority::cleanup, [&] -> Outbox::Draft {
    if (liveness.node_is_next)
      return {SentLivenessCheck{claim.metadata.key, claim.metadata.uid, *liveness.node, /*is_node=*/true},
              kube::get({"", "v1", "nodes"}, {"", *liveness.node})};
    return {SentLivenessCheck{claim.metadata.key, claim.metadata.uid, claim.spec.pod_name, /*is_node=*/false},
            kube::get({"", "v1", "pods"}, {claim.metadata.name.ns, claim.spec.pod_name})};
  });
  if (!attempt.sent()) return entry.defer_if_unsent(known, attempt);
  liveness.in_flight = true;
}

void PodChecker::check_controller(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto silent_at = known.notes.seen.stamp + core::controller_silence;
  std::optional<std::string> problem;
  if (now.mono < silent_at) {
    entry.due.add(known, silent_at);
  } else {
    problem = "was not renewed by the controller that keeps it";
  }
  if (known.notes.liveness.problem == problem) return;
  known.notes.liveness.problem = std::move(problem);
  use_.claims.open(known);
}

/// A check reads the Pod, then its node if the Pod looks fine.
void PodChecker::on_liveness_response(Entry& entry, core::KnownClaim& known, const SentLivenessCheck& sent,
                                      const Result<kube::Response>& response, kube::Now now) {
  auto& liveness = known.notes.liveness;
  liveness.in_flight = false;
  liveness.node_is_next = false;
  const auto interval = liveness_interval(entry, known.claim);
  const auto object = kube::parse_response(response, "get " + sent.name);
  const bool gone = !object && object.error().code == Errc::not_found;
  const bool forbidden = !object && object.error().code == Errc::forbidden;
  // A failed request keeps the last result, with two exceptions. If the Pod is gone, the watch of Pods ends its claim.
  // If RBAC forbids reading nodes, the Pod's result is enough: a lost node usually leaves its deletion overdue.
  const bool keeps_result = !object && !gone && !(forbidden && sent.is_node);
  std::optional<std::string> problem = keeps_result ? liveness.problem : std::nullopt;
  if (object && sent.is_node) {
    if (core::is_unreachable(*object)) problem = "its node is unreachable";
  } else if (object && kube::text_at(*object, "metadata.uid") == known.claim.spec.pod_uid) {
    liveness.node = kube::unless_empty(kube::text_at(*object, "spec.nodeName"));
    problem = core::find_overdue_deletion(*object, interval, now.server);
    liveness.node_is_next = !problem && liveness.node;
  }
  if (!object) use_.journal.log(Journal::Level::debug, object.error().detail);
  liveness.next_poll = liveness.node_is_next ? now.mono : now.mono + interval;
  entry.due.add(known, *liveness.next_poll);
  const bool has_result = !liveness.node_is_next && (object || gone || forbidden);
  if (!has_result) return;
  const bool is_first = !liveness.known;
  const bool has_changed = liveness.problem != problem;
  liveness.known = true;
  liveness.problem = std::move(problem);
  if (has_changed) use_.claims.open(known);
  // A previous leader's conditions about holders change only after the first check.
  const bool has_condition = entry.primitive && (core::says_true(*entry.primitive, core::holder_unreachable) ||
                                                 core::says_true(*entry.primitive, core::holder_asked_back));
  if (has_changed || (is_first && has_condition)) entry.enqueue();
}

}  // namespace konductor::engine
