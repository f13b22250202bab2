#include "operator/policies/binder.hpp"

#include "core/model/claim_writes.hpp"
#include "operator/claims/reasons.hpp"
#include "operator/policies/binding.hpp"

#include <fmt/format.h>

namespace konductor::engine {
namespace {

bool lacks_binding(const core::KnownClaim* known, const core::Primitive& primitive, const core::Ledger& ledger) {
  return known != nullptr && known->claim.spec.primitive == primitive.name &&
         known->claim.status.phase == core::Phase::pending &&
         needs_binding(known->claim, primitive.uid, primitive.created, ledger);
}

}  // namespace

void Binder::add(const Entry& entry, const core::Claim& claim) {
  if (entry.primitive && may_need_binding(claim, *entry.primitive)) states_[entry].claims.insert(claim.metadata.key);
}

bool Binder::bind_claims(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  auto& bindings = states_[entry];
  // The loop below visits each candidate, so a large number of candidates delays the next decision.
  entry.cool_down(bindings.claims.size(), now.mono);
  const bool has_granted = ledger.last_token != 0;
  bool all_refused = true;
  std::erase_if(bindings.claims, [&](const std::string& key) {  // drops the claims that no decision has to wait for
    auto* known = use_.claims.known(key);
    if (!lacks_binding(known, *entry.primitive, ledger)) return true;
    // If the claim's namespace is not allowed, AccessEnforcer binds the claim to core::no_primitive. Only the first
    // grant waits for that write. It does not wait for claims that are newer than the primitive, because any user could
    // then delay the grant by creating such claims.
    if (!use_.terms.admits(known->claim, &*entry.primitive)) {
      const bool is_bound_to_none = known->claim.status.bound_uid == core::no_primitive;
      return has_granted || is_bound_to_none || is_certainly_newer(known->notes.newer_than, ledger);
    }
    bind(entry, *known, now);
    all_refused = all_refused && known->notes.last_write.refused;
    return false;
  });
  if (bindings.claims.empty()) {
    bindings.since.reset();
    return true;
  }
  if (!bindings.since && has_granted) bindings.since = now.mono;
  const auto until = binding_deadline(ledger, all_refused, bindings.since.value_or(now.mono));
  if (now.mono >= until) return true;
  entry.requeue_at(until);
  return false;
}

void Binder::bind(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto& uid = entry.primitive->uid;
  if (may_bind(known.claim, use_.reader.claims_rv_at_last_get(entry))) {
    const auto write = [&] -> Outbox::ClaimWrite {
      const core::PhaseChange waits = core::waiting_of(/*verdict=*/nullptr);
      return {core::acknowledge(use_.kind, known.claim, waits.reason, waits.message, uid, now.server)};
    };
    entry.requeue_if_unsent(known, use_.outbox.try_write(known, Priority::grant, write, now.mono));
  } else {
    use_.reader.get_primitive(entry, Priority::grant, now);
  }
}

/// Before the first grant, one claim that cannot be bound blocks the whole primitive, so users must see the reason.
std::optional<NotReadyCause> Binder::find_binding_problem(const Entry& entry, const core::Ledger& ledger) const {
  if (ledger.last_token != 0) return std::nullopt;
  for (const auto& key : states_[entry].claims) {
    const auto* known = use_.claims.known(key);
    if (known == nullptr) continue;
    const auto failure = use_.writer.find_write_failure(*known);
    if (!failure) continue;
    return NotReadyCause{claim_not_marked_reason,
                         fmt::format("nothing is granted until {}, which is as old as this {}, is bound to "
                                     "its UID. The API server refuses that write: {}",
                                     key, use_.kind.names.singular, *failure)};
  }
  return std::nullopt;
}

}  // namespace konductor::engine
