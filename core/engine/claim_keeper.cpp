#include "engine/claim_keeper.hpp"

#include "claims/holder_reach.hpp"
#include "kube/json_fields.hpp"
#include "kube/resource_version.hpp"
#include "model/claim_writes.hpp"
#include "model/readiness.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace konductor::runtime {
namespace {

using nlohmann::json;

/// Returns the state of the Pod with this UID. `pod` is the Pod that has its name now.
PodState state_of_pod(const json& pod, const std::string& uid) {
  if (kube::text_at(pod, "metadata.uid") != uid) return PodState::gone;
  const auto phase = kube::text_at(pod, "status.phase");
  if (phase == "Succeeded") return PodState::succeeded;
  return phase == "Failed" ? PodState::failed : PodState::alive;
}

/// Returns the Pod that the claim names, as "namespace/name".
std::string pod_named_by(const Claim& claim) {
  return claim.name.ns + "/" + claim.pod_name;
}

}  // namespace

ClaimKeeper::ClaimKeeper(KindContext& context, ServingPolicy& policy, AccessKeeper& access)
    : context_(context),
      policy_(policy),
      access_(access),
      with_pod_(context.kind.claim_lifetime == Lifetime::with_pod),
      by_time_(context.kind.mode == Mode::granted) {}

void ClaimKeeper::keep(Entry& entry, Now now) {
  auto& claims = context_.claims;
  if (entry.due.take_all(claims)) {
    entry.bindings.claims.clear();
    entry.bindings.since.reset();
    entry.unresolved.clear();
    for (auto* known : claims.of(entry.name)) look_at(entry, *known, now);
  } else {
    while (const auto urgency = entry.due.next_deferred()) {
      if (!context_.outbox.has_room(*urgency)) {
        entry.wait_for_room(*urgency, context_.outbox.more_room_at());
        break;
      }
      if (auto* known = entry.due.take_deferred(claims)) look_at(entry, *known, now);
    }
    while (auto* known = entry.due.take_due(claims, now.mono)) look_at(entry, *known, now);
  }
  std::erase_if(entry.unresolved, [&](const std::string& key) {
    const auto* known = claims.known(key);
    return known == nullptr || !is_unresolved(context_.kind, known->claim);
  });
  std::erase_if(entry.unrecorded, [&](const std::string& key) {
    const auto* known = claims.known(key);
    return known == nullptr || known->is_ending() || !known->claim.bound_uid.empty();
  });
}

/// Sends the request that the claim needs now, or notes when it will need one.
void ClaimKeeper::look_at(Entry& entry, KnownClaim& known, Now now) {
  const Claim& claim = known.claim;
  auto& notes = known.notes;
  notes.pod = context_.pods.state(claim.pod_uid);
  const auto term = context_.term_of(claim, entry.primitive);
  const bool ends_with_pod = with_pod_ && term.lifetime != ClaimLifetime::until_released;
  // If a claim outlives its Pod, the operator never asks for that Pod. So only some operators would know that the Pod
  // is gone, and decisions must not depend on that.
  if (!ends_with_pod && notes.pod == PodState::gone) notes.pod = PodState::unknown;
  notes.over = false;
  const bool ends = access_.enforce(entry, known, now);
  if (!policy_.prepare(entry, known, now) || ends) return;
  const bool ended = is_terminal(claim.phase);
  if (!with_pod_ && !by_time_ && !ended) return;
  if (!ended && ends_with_pod) ask_about_pod(entry, known, now);
  const bool ends_by_time = by_time_ && term.lifetime == ClaimLifetime::ttl;
  const auto ttl = ends_by_time ? std::optional(term.ttl) : std::nullopt;
  const auto pod = ends_with_pod ? notes.pod : PodState::none;
  const auto due = upkeep(claim, notes.seen, ttl, pod, context_.settings.keep_terminal, now.mono);
  notes.over = due.end.has_value();
  if (notes.over && claim.phase == Phase::pending) context_.claims.open(known);
  if (due.due) entry.due.add(known, *due.due);
  if (due.end) return end(entry, known, *due.end, now);
  if (holds(claim.phase) && term.lifetime == ClaimLifetime::pod) look_at_holder(entry, known, now);
  if (holds(claim.phase) && term.lifetime == ClaimLifetime::until_released) look_at_controller(entry, known, now);
  if (!due.remove) return;
  const auto remove = [&] { return remove_claim(context_.kind, claim); };
  entry.defer(known, context_.outbox.try_remove(known, remove, now.mono));
}

void ClaimKeeper::end(Entry& entry, KnownClaim& known, const Ending& ending, Now now) {
  const auto attempt = context_.try_end(entry, known, ending, Urgency::end, now);
  if (!attempt.sent()) return entry.defer(known, attempt);
  ++context_.journal.counters.expiries;
  context_.journal.log(Journal::Level::info,
                       known.claim.key + " " + std::string(to_string(ending.phase)) + ": " + ending.message);
}

void ClaimKeeper::ask_about_pod(Entry& entry, KnownClaim& known, Now now) {
  const Claim& claim = known.claim;
  auto& pods = context_.pods;
  if (claim.pod_uid.empty() || !pods.is_unresolved(claim.pod_uid)) return;
  if (known.notes.names_no_pod || !kube::is_dns_subdomain(claim.pod_name)) {
    // No Pod has this name, so this claim's Pod is gone. Other claims may give the right name for the same UID.
    known.notes.pod = PodState::gone;
    return;
  }
  if (const auto at = pods.next_question(claim.pod_uid, now.mono); now.mono < at) return entry.due.add(known, at);
  const auto attempt = context_.outbox.try_send(Urgency::end, [&]() -> Outbox::Draft {
    InFlight about;
    about.what = Sent::pod_question;
    about.ends = true;
    about.primitive = claim.primitive;
    about.asked = pod_named_by(claim);
    about.pod_uid = claim.pod_uid;
    return {std::move(about), kube::get({"", "v1", "pods"}, {claim.name.ns, claim.pod_name})};
  });
  if (!attempt.sent()) return entry.defer(known, attempt);
  pods.begin_question(claim.pod_uid);
}

/// Notes on the claims with this UID and name that there is no such Pod.
void ClaimKeeper::note_missing_pod(const InFlight& about) {
  for (auto* known : context_.claims.of_pod(about.pod_uid))
    if (pod_named_by(known->claim) == about.asked) known->notes.names_no_pod = true;
}

void ClaimKeeper::on_pod_answer(const InFlight& about, const Result<kube::Response>& answer, Now now) {
  auto& pods = context_.pods;
  pods.end_question(about.pod_uid);
  if (!pods.is_named(about.pod_uid)) return;
  auto& retry = pods.retry(about.pod_uid);
  const auto pod = kube::read_answer(answer, "get pods " + about.asked);
  if (!pod && pod.error().code != Errc::not_found) return context_.back_off(retry, pod.error(), now);
  const auto state = pod ? state_of_pod(*pod, about.pod_uid) : PodState::gone;
  if (state == PodState::gone) {
    // The name may be wrong and the Pod running. So this is no proof for claims that give another name, now or later.
    note_missing_pod(about);
    retry = {};
    return;
  }
  const auto rv = kube::text_at(*pod, "metadata.resourceVersion");
  pods.learn(about.pod_uid, state, kube::parse_resource_version(rv).value_or(0));
  if (state == PodState::alive) {
    retry.ask_again(context_.settings.retry_first, now.mono);  // the watch does not show this Pod yet
  } else {
    retry = {};
  }
}

/// Returns how often to look at the Pod and the node of a holder with lifetime Pod, whose claim nobody renews.
Duration ClaimKeeper::holder_interval(const Entry& entry, const Claim& claim) const {
  return asked_ttl(claim, entry.primitive ? entry.primitive->ttl : 0, context_.settings.default_ttl);
}

void ClaimKeeper::look_at_holder(Entry& entry, KnownClaim& known, Now now) {
  const Claim& claim = known.claim;
  auto& reach = known.notes.reach;
  if (reach.asking) return;
  if (!kube::is_dns_subdomain(claim.pod_name)) {
    reach.known = true;  // no Pod can have this name, so there is nothing to read
    return;
  }
  if (!reach.look_at) reach.look_at = now.mono + holder_interval(entry, claim);
  if (now.mono < *reach.look_at) return entry.due.add(known, *reach.look_at);
  const auto attempt = context_.outbox.try_send(Urgency::tidy, [&]() -> Outbox::Draft {
    InFlight about;
    about.what = reach.node_is_next ? Sent::holder_node : Sent::holder_pod;
    about.primitive = claim.primitive;
    about.claim_key = claim.key;
    about.claim_uid = claim.uid;
    about.asked = reach.node_is_next ? reach.node : claim.pod_name;
    return {std::move(about), reach.node_is_next ? kube::get({"", "v1", "nodes"}, {"", reach.node})
                                                 : kube::get({"", "v1", "pods"}, {claim.name.ns, claim.pod_name})};
  });
  if (!attempt.sent()) return entry.defer(known, attempt);
  reach.asking = true;
}

/// Notes whether the controller that keeps this claim still renews it. Only people can do something if it does not.
void ClaimKeeper::look_at_controller(Entry& entry, KnownClaim& known, Now now) {
  const auto silent_at = known.notes.seen.stamp + controller_silence;
  if (now.mono < silent_at) entry.due.add(known, silent_at);
  const std::string trouble = now.mono < silent_at ? "" : "was not renewed by the controller that keeps it";
  if (std::exchange(known.notes.reach.trouble, trouble) != trouble) context_.claims.open(known);
}

/// If the server does not answer, the last result stays until the next look, and a new leader still has none. If the
/// operator may not read nodes, the Pod's result counts: most lost nodes also show in a Pod whose deletion is overdue.
/// If the Pod is gone, its watch says so.
void ClaimKeeper::on_holder_answer(Entry& entry, KnownClaim& known, const InFlight& about,
                                   const Result<kube::Response>& answer, Now now) {
  auto& reach = known.notes.reach;
  reach.asking = reach.node_is_next = false;
  const auto interval = holder_interval(entry, known.claim);
  const auto object = kube::read_answer(answer, "get " + about.asked);
  const bool gone = !object && object.error().code == Errc::not_found;
  const bool forbidden = !object && object.error().code == Errc::forbidden;
  std::string trouble = object || gone ? std::string{} : reach.trouble;
  if (object && about.what == Sent::holder_node) {
    if (is_unreachable(*object)) trouble = "its node is unreachable";
  } else if (object && kube::text_at(*object, "metadata.uid") == known.claim.pod_uid) {
    reach.node = kube::text_at(*object, "spec.nodeName");
    trouble = why_overdue(*object, interval, now.server);
    reach.node_is_next = trouble.empty() && !reach.node.empty();
  }
  if (!object) context_.journal.log(Journal::Level::debug, object.error().detail);
  reach.look_at = reach.node_is_next ? now.mono : now.mono + interval;
  entry.due.add(known, *reach.look_at);
  if (reach.node_is_next || !(object || gone || forbidden)) return;
  const bool is_first = !std::exchange(reach.known, true);
  const bool has_changed = std::exchange(reach.trouble, trouble) != trouble;
  if (has_changed) context_.claims.open(known);
  // The condition of a former leader may have waited for this look.
  const bool ends_wait = is_first && entry.primitive && says_true(*entry.primitive, holder_unreachable);
  if (has_changed || ends_wait) entry.dirty = true;
}

}  // namespace konductor::runtime
