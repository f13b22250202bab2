#include "engine/granted_policy.hpp"

#include "claims/holder_lines.hpp"
#include "claims/holder_reach.hpp"
#include "engine/binding.hpp"
#include "engine/namespace_keeper.hpp"
#include "model/claim_writes.hpp"
#include "model/readiness.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::runtime {
namespace {

constexpr auto explained_after = std::chrono::milliseconds{250};  // a waiting claim shows the reason after this time

bool lacks_binding(const KnownClaim* known, const Primitive& primitive, const Ledger& ledger) {
  return known != nullptr && known->claim.primitive == primitive.name && known->claim.phase == Phase::pending &&
         needs_binding(known->claim, primitive.uid, primitive.created, ledger);
}

/// Returns whether the claim's status says why it waits for this very primitive, not for an earlier one of this name.
bool is_explained_by(const Claim& claim, const Primitive& primitive) {
  return claim.acknowledged && claim.bound_uid == primitive.uid;
}

}  // namespace

bool GrantedPolicy::is_for(const Claim& claim, const Primitive& primitive) const {
  return belongs_to(claim, primitive.uid, primitive.created) && context_.lets_in(claim, &primitive);
}

bool GrantedPolicy::prepare(Entry& entry, KnownClaim& known, Now /*now*/) {
  if (entry.primitive && may_need_binding(known.claim, *entry.primitive)) entry.bindings.claims.insert(known.claim.key);
  return true;
}

void GrantedPolicy::publish_grants(Entry& entry, const Ledger& ledger, Now now) {
  const auto& primitive = *entry.primitive;
  if (!primitive.ledger_error.empty() || context_.withholding.is_active(now.mono)) return;
  entry.view.lags = false;
  for (const auto& grant : ledger.pending) {
    auto* known = context_.claims.known(grant.claim, grant.uid);
    if (known == nullptr) entry.view.lags = true;
    if (known == nullptr || known->claim.phase != Phase::pending) continue;
    if (!belongs_to(known->claim, primitive.uid, primitive.created)) continue;
    const auto write = [&]() -> Outbox::ClaimWrite {
      const auto term = context_.term_of(known->claim, entry.primitive);
      return {publish_grant(context_.kind, known->claim, grant, term, primitive.uid, now.server)};
    };
    entry.postpone(*known, context_.outbox.try_write(*known, Urgency::grant, write, now.mono));
  }
}

/// Says on waiting claims that their primitive does not exist. They go on waiting. Claims that do not wait are denied.
/// The view of the primitives may lag, or the operator may not be allowed to read them. So only a GET that was sent
/// after the operator saw the claim proves that the primitive does not exist.
void GrantedPolicy::answer_orphans(Entry& entry, Now now) {
  if (now.mono < entry.decisions.rest_until) return entry.wake_by(entry.decisions.rest_until);
  entry.decisions.rest(context_.claims.of(entry.name).size(), now.mono);
  const auto& names = context_.kind.names;
  const Ending waits{Phase::pending, names.kind + not_found_suffix,
                     "there is no " + names.singular + " " + kube::to_string(entry.name)};
  for (auto* known : context_.claims.of(entry.name)) {
    const Claim& claim = known->claim;
    const bool is_explained = claim.wait && claim.acknowledged && claim.reason == waits.reason;
    if (claim.phase != Phase::pending || claim.deleting || is_explained || claim.crosses_namespaces()) continue;
    const auto first_seen = known->notes.first_seen;
    if (now.mono < first_seen + explained_after) {
      entry.wake_by(first_seen + explained_after);
    } else if (!entry.requests.absent_at || *entry.requests.absent_at < first_seen) {
      const auto not_before = entry.requests.retry.not_before;
      if (now.mono < not_before) return entry.wake_by(not_before);
      if (!entry.requests.asking) context_.ask_for_primitive(entry, {}, Urgency::tidy, now);
      return;
    } else if (claim.wait) {
      explain_wait(entry, *known, waits, {}, now);
    } else {
      const Ending denial{Phase::denied, waits.reason, waits.message};
      entry.postpone(*known, context_.try_end(entry, *known, denial, Urgency::tidy, now));
    }
  }
}

void GrantedPolicy::add_obstacles(const Entry& entry, const Ledger& ledger, Now now, Obstacles& obstacles) const {
  const auto& primitive = *entry.primitive;
  obstacles.no_ledger = !primitive.ledger;
  // If the API server dropped the ledger of a former leader, this one first tries to store one without grants.
  if (obstacles.no_ledger && stored_refusal(primitive, ledger_dropped)) obstacles.ledger_dropped = true;
  obstacles.old_view = !context_.covers_ledger(entry, ledger);
  obstacles.batch_in_flight = is_batch_in_flight(ledger, now);
}

/// Returns whether more grants should wait. Each batch of grants costs a write, so small batches are expensive. If the
/// ledger is more than half full, answers to published grants will soon make room for a larger batch.
bool GrantedPolicy::is_batch_in_flight(const Ledger& ledger, Now now) const {
  const auto room = room_in(ledger, context_.settings.batch);
  if (room == 0) return !context_.withholding.is_active(now.mono);
  if (room >= context_.settings.batch / 2) return false;
  return std::ranges::any_of(ledger.pending, [this](const PendingGrant& grant) {
    const auto* known = context_.claims.known(grant.claim, grant.uid);
    return known != nullptr && known->notes.busy;
  });
}

bool GrantedPolicy::bind_claims(Entry& entry, const Ledger& ledger, Now now) {
  auto& bindings = entry.bindings;
  bool all_refused = true;
  std::erase_if(bindings.claims, [&](const std::string& key) {
    auto* known = context_.claims.known(key);
    if (!lacks_binding(known, *entry.primitive, ledger)) return true;
    // AccessKeeper binds this claim to no primitive. The first grant has to wait for that if the claim may be older.
    // New claims must not delay it: a namespace that is not served could create them all the time.
    if (!context_.lets_in(known->claim, &*entry.primitive))
      return ledger.last_token != 0 || known->claim.bound_uid == no_primitive ||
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
  if (until != MonoTime::max()) entry.wake_by(until);
  return false;
}

void GrantedPolicy::bind(Entry& entry, KnownClaim& known, Now now) {
  const auto& uid = entry.primitive->uid;
  if (may_bind(known.claim, entry.bindings.confirmed)) {
    const auto write = [&]() -> Outbox::ClaimWrite {
      const Ending waits = waiting_of(nullptr);
      return {acknowledge(context_.kind, known.claim, waits.reason, waits.message, uid, now.server)};
    };
    entry.postpone(known, context_.outbox.try_write(known, Urgency::grant, write, now.mono));
  } else if (!entry.requests.asking) {
    context_.ask_for_primitive(entry, uid, Urgency::grant, now);
  }
}

/// Before the first grant, one claim that cannot be bound to the primitive's UID blocks the whole primitive. So people
/// must see the reason. They see it at once if the API server refuses this write, or all such writes in the namespace.
/// They also see it if the write fails again and again, for example with a 500 because a webhook does not answer.
std::optional<Refusal> GrantedPolicy::why_not_bound(const Entry& entry, const Ledger& ledger) const {
  if (ledger.last_token != 0) return std::nullopt;
  for (const auto& key : entry.bindings.claims) {
    const auto* known = context_.claims.known(key);
    if (known == nullptr) continue;
    const auto why = context_.why_unwritten(*known);
    if (why.empty()) continue;
    return Refusal{"ClaimNotMarked", fmt::format("nothing is granted until {}, which is as old as this {}, is bound to "
                                                 "its UID. The API server refuses that write: {}",
                                                 key, context_.kind.names.singular, why)};
  }
  return std::nullopt;
}

WallTime GrantedPolicy::decision_time(const Entry& entry, Now now) const {
  return plan_time(*entry.primitive, now.server);
}

std::optional<PlanCondition> GrantedPolicy::why_not_ready(const Entry& entry, Now /*now*/) const {
  if (const auto& until = context_.withholding.announced())
    return PlanCondition{"Ready", ConditionStatus::false_, grants_withheld, withheld_message(*until)};
  for (const auto& [ns, check] : entry.elsewhere.by_namespace) {
    if (check.trouble.empty()) continue;
    return PlanCondition{"Ready", ConditionStatus::false_, namespace_unknown,
                         fmt::format("the units that namespace {} released stay in use, because the operator cannot "
                                     "check whether its Pods still run: {}",
                                     ns, check.trouble)};
  }
  return std::nullopt;
}

void GrantedPolicy::show_holders(const Entry& entry, const Ledger& ledger, ShownStatus& shown) const {
  const auto& claims = context_.claims.index(entry.name);
  shown.with_holders = true;
  // These come first. No claim shows them, so beside many holders nobody would see what takes the places.
  for (const auto& [ns, units] : kept_units(ledger, held_elsewhere(context_.claims, entry.name, ledger)))
    shown.holders.push_back({ns + "/deleted", "Pods whose claims were deleted", units, {}});
  const auto first = first_holders(claims.holders(), ledger, context_.ledger_view(entry));
  shown.holders.insert(shown.holders.end(), first.begin(), first.end());
  if (shown.holders.size() > most_holder_lines) shown.holders.resize(most_holder_lines);
  // A former leader may have written the condition HolderUnreachable. It is taken back only after all holders were
  // looked at.
  if (says_true(*entry.primitive, holder_unreachable))
    return runtime::show_holders(context_.kind, *entry.primitive, claims.all(), shown);
  const auto& open = claims.open_claims();
  runtime::show_holders(context_.kind, *entry.primitive, {open.begin(), open.end()}, shown);
}

void GrantedPolicy::answer(Entry& entry, const Decision& decision, bool /*state_changes*/, Now now) {
  const auto& withheld_until = context_.withholding.announced();
  for (const auto& [known, verdict] : decision.unserved) {
    const Claim& claim = known->claim;
    if (is_refusal(verdict) || (!claim.wait && decision.complete)) {
      context_.claims.open(*known);
      const auto attempt = context_.try_end(entry, *known, denial_of(verdict), Urgency::end, now);
      entry.postpone(*known, attempt);
      if (attempt.sent()) ++context_.journal.counters.denials;
    } else if (withheld_until && verdict == nullptr) {
      explain_wait(entry, *known, {Phase::pending, grants_withheld, withheld_message(*withheld_until)},
                   entry.primitive->uid, now);
    } else if (verdict == nullptr && !decision.complete && is_explained_by(claim, *entry.primitive)) {
      continue;  // the next decision may grant it
    } else if (claim.acknowledged && claim.reason == reason_of(verdict)) {
      if (claim.wait && (verdict != nullptr || decision.complete)) context_.claims.close(*known);
    } else {
      explain_wait(entry, *known, waiting_of(verdict), entry.primitive->uid, now);
    }
  }
  for (const auto& verdict : decision.plan.verdicts) {
    auto* known = decision.claims[verdict.claim];
    // A recorded grant must be published before it can be revoked. A holder that is already Revoking keeps the grace
    // period that it was given.
    if (verdict.kind == VerdictKind::revoke && known != nullptr && known->claim.phase == Phase::granted)
      ask_back(entry, *known, verdict, now);
  }
}

/// Writes on a claim why it waits, but only after it has waited for a moment: most claims are granted sooner.
void GrantedPolicy::explain_wait(Entry& entry, KnownClaim& known, const Ending& waits, const std::string& primitive_uid,
                                 Now now) {
  const Claim& claim = known.claim;
  if (claim.acknowledged && claim.reason == waits.reason) return;
  const auto at = known.notes.first_seen + explained_after;
  if (now.mono < at) return entry.wake_by(at);
  const auto write = [&]() -> Outbox::ClaimWrite {
    return {acknowledge(context_.kind, claim, waits.reason, waits.message, primitive_uid, now.server)};
  };
  entry.postpone(known, context_.outbox.try_write(known, Urgency::tidy, write, now.mono));
}

void GrantedPolicy::ask_back(Entry& entry, KnownClaim& known, const Verdict& verdict, Now now) {
  const Claim& claim = known.claim;
  const auto write = [&]() -> Outbox::ClaimWrite {
    const Revocation revocation{verdict.reason.empty() ? "Revoking" : verdict.reason, verdict.message,
                                Duration{verdict.grace}};
    return {revoke(context_.kind, claim, revocation, now.server),
            false,
            {{subject_of(context_.kind, claim), {true, revocation.reason, revocation.message}}}};
  };
  const auto attempt = context_.outbox.try_write(known, Urgency::end, write, now.mono);
  entry.postpone(known, attempt);
  if (attempt.sent()) context_.journal.log(Journal::Level::info, claim.key + " is asked to leave: " + verdict.message);
}

}  // namespace konductor::runtime
