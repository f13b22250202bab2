#include "operator/engine/access_enforcer.hpp"

#include "core/model/claim_writes.hpp"
#include "core/model/readiness.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <utility>

namespace konductor::engine {
namespace {

using nlohmann::json;

constexpr auto shown_after = std::chrono::milliseconds{250};  // then the status says why it waits
constexpr auto denied_after = std::chrono::seconds{30};       // with `wait: false`, after `shown_after`

/// Returns whether the claim was bound to a primitive before. Such a claim may have waited for a long time.
bool was_served(const core::Claim& claim) {
  return !claim.status.bound_uid.empty() && claim.status.bound_uid != core::no_primitive;
}

core::PhaseChange unavailable(const core::KindDeclaration& kind, const core::Claim& claim) {
  return {core::Phase::denied, core::not_available,
          kind.names.singular + " " + kube::to_string(claim.spec.primitive) + " " +
              core::unavailable_to(claim.metadata.name.ns)};
}

}  // namespace

bool AccessEnforcer::enforce(Entry& entry, core::KnownClaim& known, kube::Now now) {
  if (is_outdated(entry, known.claim)) {
    remove(entry, known, now);
    return true;
  }
  update_unserved_since(entry, known, now);
  const auto since = known.notes.unserved_since;
  if (!since) return false;
  const core::Claim& claim = known.claim;
  const auto shown_at = *since + shown_after;
  const auto denied_at = claim.spec.wait ? *since + denied_after : shown_at;
  const auto why = unavailable(use_.kind, claim);
  if (now.mono >= shown_at && bind_after_conflict(entry, known, now)) return false;
  if (now.mono < denied_at) {
    entry.due.add(known, now.mono < shown_at ? shown_at : denied_at);
    if (now.mono >= shown_at) explain(entry, known, why, now);
    return false;
  }
  // The view lacks all namespaces before their first list, and each new namespace for a moment. The claim is due again
  // when its namespace appears. That may never happen without RBAC, so `wait: false` is denied after `denied_after`.
  const auto unseen_until = claim.spec.wait ? kube::MonoTime::max() : *since + denied_after;
  if (now.mono < unseen_until && use_.namespaces.labels_of(claim.metadata.name.ns) == nullptr) {
    if (!claim.spec.wait) entry.due.add(known, unseen_until);
    explain(entry, known, why, now);
    return false;
  }
  if (!confirm_primitive(entry, known, denied_at, now)) return false;
  entry.defer_if_unsent(known, use_.writer.deny(entry, known, why, Priority::cleanup, now));
  return true;
}

/// Returns whether the primitive that counted the claim seems to be gone.
bool AccessEnforcer::is_outdated(const Entry& entry, const core::Claim& claim) const {
  const bool is_counted =
      use_.kind.mode == core::Mode::counted && claim.status.phase == core::Phase::pending && !claim.metadata.deleting;
  if (!is_counted || !claim.crosses_namespaces() || claim.status.bound_uid.empty()) return false;
  return !entry.primitive || entry.primitive->uid != claim.status.bound_uid;
}

/// Deletes a claim, as the garbage collector would in the primitive's own namespace. The view may lag, so a GET must
/// first confirm that the primitive which counted the claim is gone.
void AccessEnforcer::remove(Entry& entry, core::KnownClaim& known, kube::Now now) {
  auto& since = known.notes.unserved_since;
  if (!since) since = now.mono;
  if (confirm_primitive(entry, known, *since, now)) use_.writer.remove(entry, known, now);
}

/// Sets `unserved_since` while the claim is pending and not admitted. The metrics do not count such a claim as waiting.
void AccessEnforcer::update_unserved_since(const Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  auto& since = known.notes.unserved_since;
  // A claim that is being deleted is included: a finalizer may keep it, and the primitive's first grant waits until the
  // claim is bound to core::no_primitive.
  if (claim.status.phase != core::Phase::pending ||
      use_.terms.admits(claim, entry.primitive ? &*entry.primitive : nullptr)) {
    if (std::exchange(since, std::nullopt)) use_.statistics.put(claim, known.notes.pod, now.server);
    return;
  }
  if (!since) since = was_served(claim) ? now.mono : known.notes.first_seen;
  use_.statistics.forget_claim(claim.metadata.uid, now.server);
}

/// Writes on the claim why it waits, and binds it to core::no_primitive. The binding stops a suspended operator from
/// publishing a grant that a deleted primitive of this name had recorded.
void AccessEnforcer::explain(Entry& entry, core::KnownClaim& known, const core::PhaseChange& why, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (use_.kind.mode == core::Mode::counted) return;  // such a claim has no status before it counts
  if (claim.status.reason == why.reason && claim.status.bound_uid == core::no_primitive) return;
  const auto write = [&]() -> Outbox::ClaimWrite {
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
  const auto write = [&]() -> Outbox::ClaimWrite { return {core::bind_to_none(use_.kind, known.claim)}; };
  entry.defer_if_unsent(known, use_.outbox.try_write(known, Priority::cleanup, write, now.mono));
  return true;
}

/// Returns true if a GET of the primitive that was sent at `since` or later has completed. Otherwise sends a GET, and
/// the claim is due again after the response.
bool AccessEnforcer::confirm_primitive(Entry& entry, core::KnownClaim& known, kube::MonoTime since, kube::Now now) {
  auto& check = checks_[entry];
  if (check.confirmed_at && *check.confirmed_at >= since) return true;
  if (!check.sent_at) {
    if (now.mono < check.retry.not_before) {
      entry.due.add(known, check.retry.not_before);
      return false;
    }
    const auto attempt = use_.outbox.try_send(Priority::cleanup, [&]() -> Outbox::Draft {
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
      kube::parse_response(response, "get " + use_.kind.names.plural + " " + kube::to_string(entry.name));
  if (object || object.error().code == Errc::not_found) {
    check.confirmed_at = sent_at;
    check.retry = {};
  } else {
    use_.back_off.after(check.retry, object.error(), now);
  }
  for (const auto& key : std::exchange(check.claims, {})) {
    auto* known = use_.claims.known(key);
    if (known != nullptr && known->claim.spec.primitive == entry.name) entry.due.add(*known, now.mono);
  }
  return object ? std::make_shared<const json>(*object) : nullptr;
}

}  // namespace konductor::engine
