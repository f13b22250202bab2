#include "operator/engine/pod_checker.hpp"

#include "core/decision/holder_liveness.hpp"
#include "core/model/readiness.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/resource_version.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::engine {
namespace {

using nlohmann::json;

/// Returns the state of the Pod with this UID. `pod` is the Pod that has its name now.
core::PodState state_of_pod(const json& pod, const std::string& uid) {
  if (kube::text_at(pod, "metadata.uid") != uid) return core::PodState::gone;
  const auto phase = kube::text_at(pod, "status.phase");
  if (phase == "Succeeded") return core::PodState::succeeded;
  return phase == "Failed" ? core::PodState::failed : core::PodState::alive;
}

/// Returns the Pod that the claim names, as "namespace/name".
std::string pod_named_by(const core::Claim& claim) {
  return claim.metadata.name.ns + "/" + claim.spec.pod_name;
}

}  // namespace

void PodChecker::ask_about_pod(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& pods = use_.pods;
  if (claim.spec.pod_uid.empty() || !pods.is_unresolved(claim.spec.pod_uid)) return;
  if (known.notes.names_no_pod || !kube::is_dns_subdomain(claim.spec.pod_name)) {
    // No Pod has this name, so this claim's Pod is gone. Other claims may give the right name for the same UID.
    known.notes.pod = core::PodState::gone;
    return;
  }
  if (const auto at = pods.next_question(claim.spec.pod_uid, now.mono); now.mono < at) return entry.due.add(known, at);
  const auto attempt = use_.outbox.try_send(Urgency::end, [&]() -> Outbox::Draft {
    return {SentPodQuestion{pod_named_by(claim), claim.spec.pod_uid},
            kube::get({"", "v1", "pods"}, {claim.metadata.name.ns, claim.spec.pod_name})};
  });
  if (!attempt.sent()) return entry.defer(known, attempt);
  pods.begin_question(claim.spec.pod_uid);
}

/// Notes on the claims with this UID and name that there is no such Pod.
void PodChecker::note_missing_pod(const SentPodQuestion& about) {
  for (auto* known : use_.claims.of_pod(about.pod_uid))
    if (pod_named_by(known->claim) == about.pod) known->notes.names_no_pod = true;
}

void PodChecker::on_pod_answer(const SentPodQuestion& about, const Result<kube::Response>& answer, kube::Now now) {
  auto& pods = use_.pods;
  pods.end_question(about.pod_uid);
  if (!pods.is_named(about.pod_uid)) return;
  auto& retry = pods.retry(about.pod_uid);
  const auto pod = kube::parse_response(answer, "get pods " + about.pod);
  if (!pod && pod.error().code != Errc::not_found) return use_.back_off.after(retry, pod.error(), now);
  const auto state = pod ? state_of_pod(*pod, about.pod_uid) : core::PodState::gone;
  if (state == core::PodState::gone) {
    // The name may be wrong and the Pod running. So this is no proof for claims that give another name, now or later.
    note_missing_pod(about);
    retry = {};
    return;
  }
  const auto rv = kube::text_at(*pod, "metadata.resourceVersion");
  pods.learn(about.pod_uid, state, kube::parse_resource_version(rv).value_or(0));
  if (state == core::PodState::alive) {
    retry.poll_later(use_.back_off.first(), now.mono);  // the watch does not show this Pod yet
  } else {
    retry = {};
  }
}

/// Returns how often to look at the Pod and the node of a holder with lifetime Pod, whose claim nobody renews.
kube::Duration PodChecker::holder_interval(const Entry& entry, const core::Claim& claim) const {
  return core::requested_ttl(claim, entry.primitive ? entry.primitive->ttl : 0, use_.settings.default_ttl);
}

void PodChecker::look_at_holder(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& liveness = known.notes.liveness;
  if (liveness.in_flight) return;
  if (!kube::is_dns_subdomain(claim.spec.pod_name)) {
    liveness.known = true;  // no Pod can have this name, so there is nothing to read
    return;
  }
  if (!liveness.next_poll) liveness.next_poll = now.mono + holder_interval(entry, claim);
  if (now.mono < *liveness.next_poll) return entry.due.add(known, *liveness.next_poll);
  const auto attempt = use_.outbox.try_send(Urgency::tidy, [&]() -> Outbox::Draft {
    const auto& name = liveness.node_is_next ? liveness.node : claim.spec.pod_name;
    return {SentHolderQuestion{claim.metadata.key, claim.metadata.uid, name, liveness.node_is_next},
            liveness.node_is_next ? kube::get({"", "v1", "nodes"}, {"", liveness.node})
                                  : kube::get({"", "v1", "pods"}, {claim.metadata.name.ns, claim.spec.pod_name})};
  });
  if (!attempt.sent()) return entry.defer(known, attempt);
  liveness.in_flight = true;
}

/// Notes whether the controller that keeps this claim still renews it. Only people can do something if it does not.
void PodChecker::look_at_controller(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto silent_at = known.notes.seen.stamp + core::controller_silence;
  if (now.mono < silent_at) entry.due.add(known, silent_at);
  const std::string trouble = now.mono < silent_at ? "" : "was not renewed by the controller that keeps it";
  if (std::exchange(known.notes.liveness.problem, trouble) != trouble) use_.claims.open(known);
}

/// If the server does not answer, the last result stays until the next look, and a new leader still has none. If the
/// operator may not read nodes, the Pod's result counts: most lost nodes also show in a Pod whose deletion is overdue.
/// If the Pod is gone, its watch says so.
void PodChecker::on_holder_answer(Entry& entry, core::KnownClaim& known, const SentHolderQuestion& about,
                                  const Result<kube::Response>& answer, kube::Now now) {
  auto& liveness = known.notes.liveness;
  liveness.in_flight = liveness.node_is_next = false;
  const auto interval = holder_interval(entry, known.claim);
  const auto object = kube::parse_response(answer, "get " + about.name);
  const bool gone = !object && object.error().code == Errc::not_found;
  const bool forbidden = !object && object.error().code == Errc::forbidden;
  std::string trouble = object || gone ? std::string{} : liveness.problem;
  if (object && about.is_node) {
    if (core::is_unreachable(*object)) trouble = "its node is unreachable";
  } else if (object && kube::text_at(*object, "metadata.uid") == known.claim.spec.pod_uid) {
    liveness.node = kube::text_at(*object, "spec.nodeName");
    trouble = core::why_overdue(*object, interval, now.server);
    liveness.node_is_next = trouble.empty() && !liveness.node.empty();
  }
  if (!object) use_.journal.log(Journal::Level::debug, object.error().detail);
  liveness.next_poll = liveness.node_is_next ? now.mono : now.mono + interval;
  entry.due.add(known, *liveness.next_poll);
  if (liveness.node_is_next || !(object || gone || forbidden)) return;
  const bool is_first = !std::exchange(liveness.known, true);
  const bool has_changed = std::exchange(liveness.problem, trouble) != trouble;
  if (has_changed) use_.claims.open(known);
  // The condition of a former leader may have waited for this look.
  const bool ends_wait = is_first && entry.primitive && core::says_true(*entry.primitive, core::holder_unreachable);
  if (has_changed || ends_wait) entry.ask_for_turn();
}

}  // namespace konductor::engine
