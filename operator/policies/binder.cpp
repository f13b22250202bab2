#include "operator/policies/binder.hpp"

#include "core/model/claim_writes.hpp"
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
  entry.rest(bindings.claims.size(), now.mono);
  bool all_refused = true;
  std::erase_if(bindings.claims, [&](const std::string& key) {
    auto* known = use_.claims.known(key);
    if (!lacks_binding(known, *entry.primitive, ledger)) return true;
    // AccessKeeper binds this claim to no primitive. The first grant has to wait for that if the claim may be older.
    // New claims must not delay it: a namespace that is not served could create them all the time.
    if (!use_.terms.lets_in(known->claim, &*entry.primitive))
      return ledger.last_token != 0 || known->claim.status.bound_uid == core::no_primitive ||
             is_certainly_newer(known->notes.newer_than, ledger);
    bind(entry, *known, now);
    all_refused = all_refused && known->notes.last_write.refused;
    return false;
  });
  if (bindings.claims.empty()) {
    bindings.since.reset();
    return true;
  }
  if (!bindings.since && ledger.last_token != 0) bindings.since = now.mono;
  const auto until = wait_for_bindings(ledger, all_refused, bindings.since.value_or(now.mono));
  if (now.mono >= until) return true;
  entry.wake_by(until);
  return false;
}

void Binder::bind(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto& uid = entry.primitive->uid;
  if (may_bind(known.claim, use_.reader.confirmed(entry))) {
    const auto write = [&]() -> Outbox::ClaimWrite {
      const core::PhaseChange waits = core::waiting_of(nullptr);
      return {core::acknowledge(use_.kind, known.claim, waits.reason, waits.message, uid, now.server)};
    };
    entry.postpone(known, use_.outbox.try_write(known, Urgency::grant, write, now.mono));
  } else {
    use_.reader.ask_for_primitive(entry, Urgency::grant, now);
  }
}

/// Before the first grant, one claim that cannot be bound to the primitive's UID blocks the whole primitive. So people
/// must see the reason. They see it at once if the API server refuses this write, or all such writes in the namespace.
/// They also see it if the write fails again and again, for example with a 500 because a webhook does not answer.
std::optional<Refusal> Binder::why_not_bound(const Entry& entry, const core::Ledger& ledger) const {
  if (ledger.last_token != 0) return std::nullopt;
  for (const auto& key : states_[entry].claims) {
    const auto* known = use_.claims.known(key);
    if (known == nullptr) continue;
    const auto why = use_.writer.why_unwritten(*known);
    if (why.empty()) continue;
    return Refusal{"ClaimNotMarked", fmt::format("nothing is granted until {}, which is as old as this {}, is bound to "
                                                 "its UID. The API server refuses that write: {}",
                                                 key, use_.kind.names.singular, why)};
  }
  return std::nullopt;
}

}  // namespace konductor::engine
