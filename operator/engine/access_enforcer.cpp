#include "operator/engine/access_enforcer.hpp"

#include "core/model/claim_writes.hpp"
#include "core/model/readiness.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>

// enforce() takes an unserved claim through four steps, which are timed from `unserved_since`. It waits briefly,
// explains the wait on the claim, waits for the claim's namespace to be cached, and denies the claim after a GET has
// confirmed the state of the primitive. A claim with `wait: false` skips the explanation, unless its namespace is not
// cached.

namespace konductor::engine {
namespace {

using nlohmann::json;

constexpr auto explain_delay = std::chrono::milliseconds{250};
/// When a claim has been unserved for this long, the operator denies the claim, even if it has `wait: true`.
constexpr auto deny_delay = std::chrono::seconds{30};

/// A claim that was served before may have waited for a long time, so its delays do not count from the time when it was
/// first seen.
bool was_served(const core::Claim& claim) {
  return !claim.status.bound_uid.empty() && claim.status.bound_uid != core::no_primitive;
}

core::PhaseChange unavailable(const core::KindDeclaration& kind, const core::Claim& claim) {
  return {core::Phase::denied, core::not_available,
          fmt::format("{} {} {}", kind.names.singular, kube::to_string(claim.spec.primitive),
                      core::unavailable_to(claim.metadata.name.ns))};
}

}  // namespace

bool AccessEnforcer::enforce(Entry& entry, core::KnownClaim& known, kube::Now now) {
  if (has_lost_primitive(entry, known.claim)) {
    remove(entry, known, now);
    return true;
  }
  update_unserved_since(entry, known, now);
  const auto since = known.notes.unserved_since;
  if (!since) return false;  // the claim is allowed, or no longer waits
  const core::Claim& claim = known.claim;
  const auto explain_at = *since + explain_delay;
  const auto deny_at = claim.spec.wait ? *since + deny_delay : explain_at;
  const auto why = unavailable(use_.kind, claim);
  if (now.mono < explain_at) {  // 1. The primitive may still appear.
    entry.due.add(known, explain_at);
    return false;
  }
  if (bind_after_conflict(entry, known, now)) return false;
  if (now.mono < deny_at) {  // 2. The claim waits, and its status says why.
    entry.due.add(known, deny_at);
    explain_wait(entry, known, why, now);
    return false;
  }
  // 3. The denial waits while the cache lacks the claim's namespace, because the primitive may allow the namespace's
  // labels. The claim is due again when the namespace appears. If RBAC forbids the watch of namespaces, the namespace
  // never appears. So a claim with `wait: false` waits for it only until `deny_delay` has passed.
  const auto namespace_deadline = claim.spec.wait ? kube::MonoTime::max() : *since + deny_delay;
  if (now.mono < namespace_deadline && use_.namespaces.labels_of(claim.metadata.name.ns) == nullptr) {
    if (!claim.spec.wait) entry.due.add(known, namespace_deadline);
    explain_wait(entry, known, why, now);
    return false;
  }
  // 4. A GET refreshes the cache before the denial. After its response, enforce() runs again from the top, and gets
  // here only if the claim is still unserved.
  if (!confirm_primitive(entry, known, deny_at, now)) return false;
  entry.defer_if_unsent(known, use_.writer.deny(entry, known, why, Priority::cleanup, now));
  return true;
}

bool AccessEnforcer::has_lost_primitive(const Entry& entry, const core::Claim& claim) const {
  const bool is_counted =
      use_.kind.mode == core::Mode::counted && claim.status.phase == core::Phase::pending && !claim.metadata.deleting;
  if (!is_counted || !claim.crosses_namespaces() || claim.status.bound_uid.empty()) return false;
  return !entry.primitive || entry.primitive->uid != claim.status.bound_uid;
}

/// Deletes a claim, as the garbage collector would in the primitive's own namespace. The view may lag, so a GET must
/// first confirm that the primitive which counted the claim is gone.
void AccessEnforcer::remove(Entry& entry, core::KnownClaim& known, kube::Now now) {
  // Here `unserved_since` is when the loss was first noticed. Only a GET from that time or later confirms the loss.
  auto& since = known.notes.unserved_since;
  if (!since) since = now.mono;
  if (confirm_primitive(entry, known, *since, now)) use_.writer.remove(entry, known, now);
}

/// The metrics leave unserved claims out.
void AccessEnforcer::update_unserved_since(const Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& since = known.notes.unserved_since;
  const core::Primitive* primitive = entry.primitive ? &*entry.primitive : nullptr;
  // This test ignores `deleting`, so a deleted claim that a finalizer keeps also stays unserved. The primitive's first
  // grant waits until explain_wait() has bound that claim.
  if (claim.status.phase != core::Phase::pending || use_.terms.admits(claim, primitive)) {
    if (since) use_.statistics.put(claim, known.notes.pod, now.server);
    since.reset();
    return;
  }
  if (!since) since = was_served(claim) ? now.mono : known.notes.first_seen;
  use_.statistics.forget_claim(claim.metadata.uid, now.server);
}

/// Writes on the claim why it waits, and binds it to core::no_primitive, which bars all grants. Without that, a leader
/// could decide a grant and freeze, and then write the grant after the primitive was replaced.
void AccessEnforcer::explain_wait(Entry& entry, core::KnownClaim& known, const core::PhaseChange& why, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (use_.kind.mode == core::Mode::counted) return;  // such a claim has no status before it counts
  if (claim.status.reason == why.reason && claim.status.bound_uid == core::no_primitive) return;
  const auto write = [&] -> Outbox::ClaimWrite {
    return {core::acknowledge(use_.kind, claim, why.reason, why.message, core::no_primitive, now.server)};
  };
  entry.defer_if_unsent(known, use_.outbox.try_write(known, Priority::cleanup, write, now.mono));
}

/// After a conflict, binds the claim to core::no_primitive without a resourceVersion. A client that updates the claim
/// constantly could otherwise delay the primitive's first grant for ever. Returns false if no such write is needed.
bool AccessEnforcer::bind_after_conflict(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const bool had_conflict = !known.notes.last_write.conflict_rv.empty();
  if (use_.kind.mode == core::Mode::counted || !had_conflict || known.claim.status.bound_uid == core::no_primitive)
    return false;
  const auto write = [&] -> Outbox::ClaimWrite { return {core::bind_to_none(use_.kind, known.claim)}; };
  entry.defer_if_unsent(known, use_.outbox.try_write(known, Priority::cleanup, write, now.mono));
  return true;
}

/// Returns true if a GET of the primitive, sent at `since` or later, has updated the cache. Otherwise arranges such a
/// GET, and the claim is due again after the response.
bool AccessEnforcer::confirm_primitive(Entry& entry, core::KnownClaim& known, kube::MonoTime since, kube::Now now) {
  auto& check = checks_[entry];
  if (check.answered_get_sent_at && *check.answered_get_sent_at >= since) return true;
  // All claims of a primitive share one GET. If the GET in flight was sent too early for this claim, the test above
  // fails again after the response, and another GET is sent.
  if (!check.sent_at) {
    if (now.mono < check.retry.not_before) {
      entry.due.add(known, check.retry.not_before);
      return false;
    }
    const auto attempt = use_.outbox.try_send(Priority::cleanup, [&] -> Outbox::Draft {
      return {SentAccessCheck{entry.name}, kube::get(use_.kind.primitive_resource(), entry.name)};
    });
    if (!attempt.sent()) {
      entry.defer_if_unsent(known, attempt);
      return false;
    }
    check.sent_at = now.mono;
  }
  check.claims.push_back(known.claim.metadata.key);
  return false;
}

std::shared_ptr<const json> AccessEnforcer::on_response(Entry& entry, const Result<kube::Response>& response,
                                                        kube::Now now) {
  auto& check = checks_[entry];
  const auto sent_at = std::exchange(check.sent_at, std::nullopt);
  const auto object =
      kube::parse_response(response, fmt::format("get {} {}", use_.kind.names.plural, kube::to_string(entry.name)));
  if (object || object.error().code == Errc::not_found) {
    check.answered_get_sent_at = sent_at;
    check.retry = {};
  } else {
    use_.back_off.after(check.retry, object.error(), now);
  }
  for (const auto& key : std::exchange(check.claims, {})) {
    auto* known = use_.claims.known(key);
    // The claim may be gone by now, or a new claim for another primitive may have taken its name.
    if (known != nullptr && known->claim.spec.primitive == entry.name) entry.due.add(*known, now.mono);
  }
  return object ? std::make_shared<const json>(*object) : nullptr;
}

}  // namespace konductor::engine
