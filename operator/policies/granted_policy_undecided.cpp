#include "core/model/claim_writes.hpp"
#include "operator/claims/reasons.hpp"
#include "operator/policies/granted_policy.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <functional>

// These members of GrantedPolicy handle claims on which the plugin does not decide: their primitive is missing, a field
// in use is unknown to the plugin, or the decision fails.
namespace konductor::engine {

/// The cache may lag, so a claim is told that its primitive does not exist only after a GET that was sent after the
/// operator saw the claim.
void GrantedPolicy::handle_missing_primitive(Entry& entry, kube::Now now) {
  if (now.mono < entry.cooldown_end()) return entry.requeue_at(entry.cooldown_end());
  entry.cool_down(use_.claims.of(entry.name).size(), now.mono);
  const auto& names = use_.kind.names;
  const core::PhaseChange waits{core::Phase::pending, names.kind + core::not_found_suffix,
                                fmt::format("there is no {} {}", names.singular, kube::to_string(entry.name))};
  for (auto* known : use_.claims.of(entry.name)) {
    const core::Claim& claim = known->claim;
    // A holder has reported an outcome, but no primitive can store it.
    if (use_.kind.records_outcomes() && claim.awaits_record() &&
        use_.reader.confirm_absence(entry, entry.last_claim_change, now))
      finish(entry, *known, "the outcome is not recorded, because " + waits.message, now);
    const bool is_explained = claim.spec.wait && claim.status.acknowledged && claim.status.reason == waits.reason;
    const bool is_waiting = claim.status.phase == core::Phase::pending && !claim.metadata.deleting;
    if (!is_waiting || is_explained) continue;
    if (claim.crosses_namespaces()) continue;
    const auto first_seen = known->notes.first_seen;
    if (now.mono < first_seen + explained_after) {
      entry.requeue_at(first_seen + explained_after);
    } else if (!use_.reader.confirm_absence(entry, first_seen, now)) {
      return;  // the response to the GET, or the end of its back-off, causes another reconcile
    } else if (claim.spec.wait) {
      explain_wait(entry, *known, waits, /*primitive_uid=*/{}, now);
    } else {
      const core::PhaseChange denial{core::Phase::denied, waits.reason, waits.message};
      entry.requeue_if_unsent(*known, use_.writer.end(entry, *known, denial, Priority::cleanup, now));
    }
  }
}

/// Explains or denies the claims that a field unknown to the plugin blocks. Waiting claims keep their position in the
/// queue, because an upgrade may be in progress. Returns whether the plugin may decide on the other claims.
bool GrantedPolicy::handle_unknown_fields(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  using Role = UnknownFields::Role;
  const auto role_of = [&](const core::Claim& claim) {
    if (core::holds(claim.status.phase)) return claim.is_used_up() ? Role::none : Role::counts;
    const bool has_pending_grant = std::ranges::contains(ledger.pending, claim.metadata.uid, &core::PendingGrant::uid);
    if (has_pending_grant) return Role::counts;
    const bool is_waiting = claim.status.phase == core::Phase::pending && may_serve(*entry.primitive, claim);
    return is_waiting ? Role::waits : Role::none;
  };
  const auto explain_or_deny = [&](core::KnownClaim& known, const std::string& message) {
    if (known.is_ending()) return;
    use_.claims.open(known);  // the next decision must not skip the claim
    if (known.claim.spec.wait)
      return explain_wait(entry, known, {core::Phase::pending, core::unknown_field, message}, entry.primitive->uid,
                          now);
    const core::PhaseChange denial{core::Phase::denied, core::unknown_field, message};
    entry.requeue_if_unsent(known, use_.writer.deny(entry, known, denial, Priority::end, now));
  };
  const auto findings = use_.decider.check_fields(entry, &ledger, std::ref(role_of), now);
  for (const auto& [known, message] : findings.waiting) explain_or_deny(*known, message);
  if (!findings.stop) return true;
  if (findings.stop->empty()) return false;
  entry.cool_down(use_.claims.of(entry.name).size(), now.mono);
  // Other namespaces must not learn the names of holders.
  const std::string anonymous_message =
      "it grants nothing, because the operator does not know a field that is in use; ask its owner";
  for (auto* known : use_.claims.of(entry.name))
    if (role_of(known->claim) == Role::waits)
      explain_or_deny(*known, known->claim.crosses_namespaces() ? anonymous_message : *findings.stop);
  return false;
}

/// Writes Decider::failure() on the waiting claims, so that their work gives up its other locks. That write also ends a
/// reservation. A claim with `wait: false` is denied, unless the failure is transient: its client then soon gives up,
/// and reads the primitive's status.
void GrantedPolicy::explain_failure(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  constexpr auto transient_for = std::chrono::seconds{5};  // a restart of the plugin must not cost anybody a lock
  const auto& failure = use_.decider.failure(entry);
  if (!failure) return;
  const auto& [reason, details] = failure->cause;
  const bool is_transient = reason == plugin_unavailable || reason == namespace_throttled;
  if (const auto at = failure->since + transient_for; is_transient && now.mono < at) return entry.requeue_at(at);
  const auto& primitive = *entry.primitive;
  const auto& waiting = use_.claims.index(entry.name).waiting();
  entry.cool_down(waiting.size(), now.mono);
  const core::PhaseChange detailed{core::Phase::pending, core::cannot_decide,
                                   fmt::format("it is not ready: {}: {}", reason, details)};
  // The details can quote the spec, which other namespaces may not read.
  const core::PhaseChange anonymous{core::Phase::pending, core::cannot_decide,
                                    "it is not ready, and grants nothing; ask its owner"};
  for (auto* known : waiting) {
    const core::Claim& claim = known->claim;
    if (known->is_ending() || !use_.terms.admits(claim, &primitive)) continue;
    if (claim.status.reason == core::unknown_field) continue;  // handle_unknown_fields() would write it again
    if (std::ranges::contains(ledger.pending, claim.metadata.uid, &core::PendingGrant::uid)) continue;
    const core::PhaseChange& why = claim.crosses_namespaces() ? anonymous : detailed;
    if (!claim.spec.wait) {
      // The user may just have corrected the spec, so a GET must confirm the cached primitive first.
      if (is_transient || !confirm_primitive(entry, claim, now)) continue;
      const core::PhaseChange denial{core::Phase::denied, why.reason, why.message};
      entry.requeue_if_unsent(*known, use_.writer.deny(entry, *known, denial, Priority::end, now));
      continue;
    }
    // Only the Binder may bind a claim that could be meant for an earlier primitive of this name.
    const std::string uid = may_serve(primitive, claim) ? primitive.uid : std::string{};
    explain_wait(entry, *known, why, uid, now);
  }
}

}  // namespace konductor::engine
