#include "operator/policies/granted_policy.hpp"

#include "core/decision/holder_lines.hpp"
#include "core/decision/holder_liveness.hpp"
#include "core/decision/turns.hpp"
#include "core/model/claim_writes.hpp"
#include "core/model/readiness.hpp"
#include "core/model/stall.hpp"
#include "core/model/tokens.hpp"
#include "operator/claims/reasons.hpp"
#include "operator/policies/binding.hpp"
#include "operator/policies/ledger_rebase.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <utility>

// A variable `ledger` is a working copy from ledger_of(), and `entry.primitive->ledger` is the stored ledger.
namespace konductor::engine {
namespace {

constexpr auto max_wait_for_watch = std::chrono::milliseconds{100};  // then the claims are listed instead
constexpr auto missed_batch_explained_after = std::chrono::seconds{3};

/// Returns whether the claim's status says why it waits for this very primitive, not for an earlier one of this name.
/// Call this only after a decision, which makes the reason `cannot_decide` untrue.
bool is_explained_by(const core::Claim& claim, const core::Primitive& primitive) {
  if (claim.status.reason == core::cannot_decide) return false;
  return claim.status.acknowledged && claim.status.bound_uid == primitive.uid;
}

/// Returns whether a waiting claim's status already has this reason, and this message if that can change.
bool shows_reason(const core::Claim& claim, std::string_view reason, std::string_view message) {
  if (!claim.status.acknowledged || claim.status.reason != reason) return false;
  return !core::has_changing_message(reason) || message.empty() || claim.status.message == message;
}

bool shows_verdict(const core::Claim& claim, const core::Verdict* verdict) {
  return shows_reason(claim, core::reason_of(verdict), verdict == nullptr ? std::string_view{} : verdict->message);
}

bool gets_reservation(const core::Claim& claim, const core::Verdict* verdict) {
  return claim.spec.intent == core::Intent::reserve && verdict != nullptr && verdict->reason == core::units_reserved;
}

/// Returns the units that count as held although their claims were deleted, by "NAMESPACE/deleted".
UnitsByNamespace deleted_holders(const core::ClaimView& claims, const Entry& entry, const core::Ledger& ledger) {
  UnitsByNamespace holders;
  for (const auto& [ns, units] : units_without_claim(ledger, held_elsewhere(claims, entry.name, ledger)))
    holders.emplace(ns + "/deleted", units);
  return holders;
}

/// A user may just have ended a pause, or changed whether the primitive takes keys. So a GET must confirm the cached
/// primitive before such a denial.
bool may_be_outdated(const core::KindDeclaration& kind, const core::Verdict* verdict) {
  return core::is_pause_reason(core::reason_of(verdict)) || (core::is_refusal(verdict) && !kind.identity_field.empty());
}

}  // namespace

GrantedPolicy::GrantedPolicy(const Uses& uses)
    : use_(uses),
      binder_({uses.kind, uses.claims, uses.terms, uses.reader, uses.writer, uses.outbox}),
      terminating_({uses.claims, uses.outbox, uses.back_off}),
      batch_limit_({.use_within = kube::Duration{uses.kind.use_within},
                    .max_batch = uses.settings.batch,
                    .parallel = uses.settings.parallel,
                    .requests_per_second = uses.settings.requests_per_second}) {}

bool GrantedPolicy::prepare(Entry& entry, core::KnownClaim& known, kube::Now /*now*/) {
  binder_.add(entry, known.claim);
  if (OpeningCollection::begins_to_wait(known.claim)) collections_[entry].add(known.notes.first_seen);
  return true;
}

void GrantedPolicy::serve(Entry& entry, kube::Now now) {
  if (!entry.is_live()) batch_limit_.forget(entry.name);
  if (!entry.primitive) return handle_missing_primitive(entry, now);
  if (!entry.is_live() || !use_.reader.reread_after_failure(entry, now)) return;
  core::Ledger ledger = ledger_of(entry);
  if (use_.kind.consumes()) batch_limit_.on_progress(entry.name, progress_of(entry, ledger), now.mono);
  if (use_.withholding.is_active(now.mono)) entry.requeue_at(use_.withholding.end());
  if (const auto end = std::as_const(collections_)[entry].active_until(now.mono)) entry.requeue_at(*end);
  // Publish recorded grants first, because the next decision may take a while.
  if (publish_grants(entry, ledger, now)) return entry.enqueue();
  if (const auto at = use_.status.next_write(entry); now.mono < at) return entry.requeue_at(at);
  const bool is_covered = covers_ledger(entry, ledger);
  const auto& last_written = use_.status.own_ledger(entry);
  const bool is_own = last_written && last_written == entry.primitive->ledger;
  // Units that another namespace has released are free only after a check that its Pods do not outlive their claims.
  if (!terminating_.account(entry, ledger, {is_own, is_covered}, now)) return;
  const auto step = next_step(obstacles_of(entry, ledger, is_covered, now));
  switch (step) {
    case Step::cool_down:
    case Step::wait_for_slot: return use_.decider.handle_obstacle(entry, &ledger, step, now);
    case Step::report_quarantine:
    case Step::report_unreadable_ledger:
      use_.decider.handle_obstacle(entry, &ledger, step, now);
      return explain_failure(entry, ledger, now);
    case Step::report_no_tokens:
      use_.decider.report_failure(
          entry, &ledger, {core::tokens_exhausted, core::find_token_shortage(ledger, *entry.primitive).value_or("")},
          now);
      return explain_failure(entry, ledger, now);
    case Step::report_dropped_ledger:
      entry.requeue_at(use_.status.store_again(entry));
      use_.decider.report_failure(entry, &ledger, {core::ledger_dropped, core::ledger_not_stored()}, now);
      return explain_failure(entry, ledger, now);
    case Step::store_ledger: return use_.status.store_ledger(entry, ledger, now);
    case Step::refresh_view: return refresh_view(entry, now);
    case Step::bind_claims:
    case Step::wait_for_responses:
    case Step::decide: blocked_since_.forget(entry.name); break;  // in these three steps, the view is new enough
  }
  // No requeue is needed here, because each response enqueues the primitive.
  if (step == Step::wait_for_responses || is_reservation_in_flight(entry)) return;
  reserving_.forget(entry.name);
  if (step == Step::bind_claims) {
    const bool may_continue = bind_claims(entry, ledger, now);
    if (!may_continue || is_batch_in_flight(entry, ledger, now)) return;
  }
  const bool may_decide = handle_unknown_fields(entry, ledger, now);
  if (may_decide) decide(entry, ledger, now);
}

bool GrantedPolicy::may_serve(const core::Primitive& primitive, const core::Claim& claim) const {
  return belongs_to(claim, primitive.uid, primitive.created) && use_.terms.admits(claim, &primitive);
}

void GrantedPolicy::decide(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  // Only the write of a decision has status.failures, so no other write may get the ledger with the new failures.
  core::Ledger next = ledger;
  const auto count = use_.failures.count(entry, next, use_.settings.batch, now.server);
  const auto decision = call_plugin(entry, ledger, count, now);
  if (!use_.decider.accept(entry, &ledger, decision, now)) return explain_failure(entry, ledger, now);
  if (!use_.decider.follow_plan(entry, *decision, now)) return;
  const auto& primitive = *entry.primitive;
  next = core::with_grants(std::move(next), *decision, primitive.rv, use_.claims.of(entry.name));
  if (primitive.takes_turns && use_.kind.offers_fairness()) core::note_turns(next, ledger.last_token);
  if (use_.kind.consumes() && decision->grants > 0)
    batch_limit_.on_decision(entry.name, progress_of(entry, next), now.mono);
  auto shown = use_.status.status_of(entry, *decision, find_readiness_problem(entry, now));
  show_holders(entry, next, shown);
  if (use_.kind.counts_failures) core::show_failures(shown, use_.kind, primitive, count.failures, count.pause);
  const bool state_changes = use_.status.record(entry, &next, *decision, std::move(shown), now, count.is_urgent);
  apply_verdicts(entry, *decision, now);
  if (use_.kind.records_outcomes() && !state_changes) end_completed_claims(entry, *decision, now);
}

Result<core::Decision> GrantedPolicy::call_plugin(const Entry& entry, const core::Ledger& ledger,
                                                  const FailureCounter::Count& count, kube::Now now) const {
  const auto& primitive = *entry.primitive;
  const auto& collection = collections_[entry];
  // A hidden claim gets no verdict, so it stays open, and its partition is not parked.
  const auto is_eligible = [&](const core::KnownClaim& known) {
    return may_serve(primitive, known.claim) && !collection.hides(known, now.mono);
  };
  const std::size_t space = core::free_slots_in(ledger, batch_size(entry, ledger, now));
  Decider::PolicyInput policy_input{ledger, is_eligible,
                                    count.pause || use_.withholding.is_active(now.mono) ? 0 : space};
  policy_input.failures_in_a_row = count.failures.count;
  if (count.pause) policy_input.pause = &*count.pause;
  policy_input.held_without_claim = deleted_holders(use_.claims, entry, ledger);
  return use_.decider.decide_at(core::plan_time(primitive, now.server), entry, policy_input, now);
}

Result<core::Decision> GrantedPolicy::preview(const Entry& entry, kube::Now now) const {
  return call_plugin(entry, ledger_of(entry), /*count=*/{}, now);
}

void GrantedPolicy::on_response(const InFlight& context, const Result<kube::Response>& response, kube::Now now) {
  const auto& lookup = std::get<SentNamespaceLookup>(context);
  terminating_.on_response(use_.primitives.entry(lookup.primitive), lookup, response, now);
}

void GrantedPolicy::forget(const kube::NamespacedName& primitive) {
  binder_.forget(primitive);
  terminating_.forget(primitive);
  batch_limit_.forget(primitive);
  collections_.forget(primitive);
  blocked_since_.forget(primitive);
  reserving_.forget(primitive);
}

core::Ledger GrantedPolicy::ledger_of(const Entry& entry) const {
  const auto& primitive = *entry.primitive;
  const core::Ledger initial{/*last_token=*/0, /*seen=*/primitive.resource_version, {}};
  return core::resolved(primitive.ledger.value_or(initial), use_.reader.ledger_view(entry));
}

/// Returns whether the view of the claims is new enough for the stored ledger, or for `ledger` if none is stored.
bool GrantedPolicy::covers_ledger(const Entry& entry, const core::Ledger& ledger) const {
  const auto rv = use_.reader.ledger_view(entry).rv;
  // A ledger that was copied from another cluster can have higher versions than this cluster; see refresh_view().
  if (is_ledger_ahead(*entry.primitive, rv)) return false;
  const auto& stored = entry.primitive->ledger;
  return stored ? core::covers(rv, *stored, use_.status.own_ledger(entry)) : core::covers(rv, ledger, std::nullopt);
}

/// If a list has shown that the ledger was copied from another cluster, this lowers the ledger's versions instead of
/// waiting for a newer view.
void GrantedPolicy::refresh_view(Entry& entry, kube::Now now) {
  if (const auto rebased = rebased_ledger(*entry.primitive, use_.reader.list_version(entry)))
    return use_.status.replace_ledger(entry, *rebased, rebase_event(*entry.primitive->ledger, *rebased));
  entry.wait_for_newer_view();
  auto& since = blocked_since_[entry];
  if (!since) since = now.mono;
  if (const auto at = *since + max_wait_for_watch; now.mono < at) return entry.requeue_at(at);
  since = now.mono;
  use_.reader.list_claims(entry, now.server);
}

bool GrantedPolicy::bind_claims(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  if (binder_.bind_claims(entry, ledger, now)) return true;
  if (const auto why = binder_.find_binding_problem(entry, ledger))
    use_.status.report_not_ready(entry, &ledger, *why, now);
  return false;
}

/// Returns true if it has sent a request.
bool GrantedPolicy::publish_grants(Entry& entry, const core::Ledger& ledger, kube::Now now) {
  const auto& primitive = *entry.primitive;
  if (primitive.ledger_error || use_.withholding.is_active(now.mono)) return false;
  bool has_sent = false;
  for (const auto& grant : ledger.pending) {
    auto* known = use_.claims.known(grant.claim, grant.uid);
    // ledger_of() has dropped the grants of deleted claims. So if a claim is missing here, the view is behind.
    if (known == nullptr) entry.wait_for_newer_view();
    if (known == nullptr || known->claim.status.phase != core::Phase::pending) continue;
    if (!belongs_to(known->claim, primitive.uid, primitive.created)) continue;
    const auto write = [&] -> Outbox::ClaimWrite {
      const auto term = use_.terms.term_of(known->claim, entry.primitive);
      return {core::publish_grant(use_.kind, known->claim, grant, term, primitive.uid, now.server)};
    };
    const auto attempt = use_.outbox.try_write(*known, Priority::grant, write, now.mono);
    entry.requeue_if_unsent(*known, attempt);
    has_sent = has_sent || attempt.sent();
  }
  return has_sent;
}

Obstacles GrantedPolicy::obstacles_of(const Entry& entry, const core::Ledger& ledger, bool is_covered,
                                      kube::Now now) const {
  const auto& primitive = *entry.primitive;
  auto obstacles = use_.decider.obstacles_of(entry, now);
  obstacles.no_ledger = !primitive.ledger;
  // If the API server dropped the ledger of a previous leader, this leader first tries to store one without grants.
  obstacles.ledger_dropped = use_.status.is_ledger_dropped(entry) ||
                             (obstacles.no_ledger && core::stored_refusal(primitive, core::ledger_dropped));
  obstacles.may_try_store = now.mono >= use_.status.store_again(entry);
  obstacles.no_tokens = core::find_token_shortage(ledger, primitive).has_value();
  obstacles.stale_view = !is_covered;
  obstacles.large_version = core::is_large_version(primitive.rv);
  obstacles.bindings_missing = binder_.has_claims(entry);
  obstacles.batch_in_flight = is_batch_in_flight(entry, ledger, now);
  return obstacles;
}

BatchLimit::Progress GrantedPolicy::progress_of(const Entry& entry, const core::Ledger& ledger) const {
  BatchLimit::Progress progress;
  progress.last_token = ledger.last_token;
  progress.is_recording = use_.status.is_writing(entry);
  for (const auto& grant : ledger.pending) {
    const auto* known = use_.claims.known(grant.claim, grant.uid);
    if (known == nullptr || use_.writer.find_write_failure(*known)) continue;
    ++progress.unpublished;
    if (!progress.oldest_unpublished) progress.oldest_unpublished = grant.token;
  }
  return progress;
}

/// Returns how many grants may be pending. Grants that cannot be published do not count against the BatchLimit, or a
/// few claims of one namespace could stop the primitive.
std::size_t GrantedPolicy::batch_size(const Entry& entry, const core::Ledger& ledger, kube::Now now) const {
  if (!use_.kind.consumes()) return use_.settings.batch;
  const std::size_t stuck = ledger.pending.size() - progress_of(entry, ledger).unpublished;
  return std::min<std::size_t>(stuck + batch_limit_.of(entry.name, now.mono), use_.settings.batch);
}

/// Returns whether new grants should wait for space in the ledger. Each batch of grants costs a write. So if the ledger
/// is more than half full and grants are being published, waiting for them allows a larger batch.
bool GrantedPolicy::is_batch_in_flight(const Entry& entry, const core::Ledger& ledger, kube::Now now) const {
  const auto batch = batch_size(entry, ledger, now);
  const auto space = core::free_slots_in(ledger, batch);
  if (space == 0) return !use_.withholding.is_active(now.mono);  // withheld grants would never make space
  if (space >= batch / 2) return false;
  return std::ranges::any_of(ledger.pending, [this](const core::PendingGrant& grant) {
    const auto* known = use_.claims.known(grant.claim, grant.uid);
    return known != nullptr && known->notes.busy;
  });
}

std::optional<core::PlanCondition> GrantedPolicy::find_readiness_problem(const Entry& entry, kube::Now now) const {
  if (const auto& until = use_.withholding.active_until())
    return core::PlanCondition{"Ready", core::ConditionStatus::false_, core::grants_withheld,
                               core::withheld_message(*until)};
  if (auto problem = find_publication_problem(entry, now))
    return core::PlanCondition{"Ready", core::ConditionStatus::false_, core::grant_not_published, std::move(*problem)};
  return terminating_.find_lookup_problem(entry);
}

/// Explains a recorded grant that cannot be published. It counts as held, so the status would otherwise look healthy.
std::optional<std::string> GrantedPolicy::find_publication_problem(const Entry& entry, kube::Now now) const {
  if (!entry.primitive->ledger) return std::nullopt;
  for (const auto& grant : entry.primitive->ledger->pending) {
    const auto* known = use_.claims.known(grant.claim, grant.uid);
    if (known == nullptr || known->claim.status.phase != core::Phase::pending) continue;
    if (now.mono < known->notes.first_seen + core::stall_timeout) continue;
    if (const auto failure = use_.writer.find_write_failure(*known))
      return fmt::format("the operator cannot write the grant of {}: {}", grant.claim, *failure);
  }
  return std::nullopt;
}

std::optional<std::string> GrantedPolicy::find_stall_cause(const Entry& entry, kube::Now now) const {
  if (covers_ledger(entry, ledger_of(entry))) return find_publication_problem(entry, now);
  return fmt::format("the API server shows the claims at resourceVersion {}, which is too old for status.ledger",
                     use_.reader.ledger_view(entry).rv);
}

void GrantedPolicy::show_holders(const Entry& entry, const core::Ledger& ledger, core::ShownStatus& shown) const {
  const auto& claims = use_.claims.index(entry.name);
  shown.with_holders = true;
  // Holders whose claims were deleted come first. No claim shows their units, so they must not be cut off the list.
  for (const auto& [name, units] : deleted_holders(use_.claims, entry, ledger))
    shown.holders.push_back({name, "Pods whose claims were deleted", units, {}});
  const auto first = core::first_holders(use_.kind, claims.holders(), ledger, use_.reader.ledger_view(entry));
  shown.holders.append_range(first);
  if (shown.holders.size() > core::max_holder_lines) shown.holders.resize(core::max_holder_lines);
  use_.expired.add_condition(*entry.primitive, shown);
  // A previous leader may have set HolderUnreachable. The condition is cleared only after all holders were checked.
  if (core::says_true(*entry.primitive, core::holder_unreachable))
    return core::show_holders(use_.kind, *entry.primitive, claims.all(), shown);
  // Otherwise the open claims suffice, because each holder with a problem is open: the next decision has to see it.
  const auto& open = claims.open_claims();
  core::show_holders(use_.kind, *entry.primitive, {open.begin(), open.end()}, shown);
}

/// Unless the decision is complete, a claim without a verdict may only have missed this batch.
void GrantedPolicy::apply_verdicts(Entry& entry, const core::Decision& decision, kube::Now now) {
  const auto& withheld_until = use_.withholding.active_until();
  for (const auto& [known, verdict] : decision.unserved) {
    const core::Claim& claim = known->claim;
    if (verdict != nullptr && verdict->kind == core::VerdictKind::satisfied) {
      use_.claims.open(*known);  // its work is already done; end_completed_claims() ends it
    } else if (gets_reservation(claim, verdict)) {
      publish_reservation(entry, *known, *verdict, now);
    } else if (core::is_refusal(verdict) || (!claim.spec.wait && decision.complete)) {
      use_.claims.open(*known);
      if (may_be_outdated(use_.kind, verdict) && !confirm_primitive(entry, claim, now)) continue;
      entry.requeue_if_unsent(*known, use_.writer.deny(entry, *known, core::denial_of(verdict), Priority::end, now));
    } else if (withheld_until && verdict == nullptr) {
      explain_wait(entry, *known,
                   {core::Phase::pending, core::grants_withheld, core::withheld_message(*withheld_until)},
                   entry.primitive->uid, now);
    } else if (verdict == nullptr && !decision.complete && is_explained_by(claim, *entry.primitive)) {
      continue;  // the plugin stopped early; the next decision may grant the claim
    } else if (shows_verdict(claim, verdict)) {
      if (claim.spec.wait && (verdict != nullptr || decision.complete)) use_.claims.close(*known);
    } else if (verdict == nullptr && !decision.complete && use_.kind.consumes()) {
      explain_missed_batch(entry, *known, now);
    } else {
      explain_wait(entry, *known, core::waiting_of(verdict), entry.primitive->uid, now);
    }
  }
  revoke_holders(entry, decision, now);
  core::park_partitions(decision);
}

void GrantedPolicy::publish_reservation(Entry& entry, core::KnownClaim& known, const core::Verdict& verdict,
                                        kube::Now now) {
  const core::Claim& claim = known.claim;
  if (claim.status.is_reserved) return;
  const auto write = [&] -> Outbox::ClaimWrite {
    return {core::acknowledge(use_.kind, claim, verdict.reason, verdict.message, entry.primitive->uid, now.server)};
  };
  const auto attempt = use_.outbox.try_write(known, Priority::grant, write, now.mono);
  entry.requeue_if_unsent(known, attempt);
  if (attempt.sent()) reserving_[entry].push_back(claim.metadata.key);
}

/// Decisions wait until a reservation is stored on its claim. Before that, they could give the reserved units away.
bool GrantedPolicy::is_reservation_in_flight(const Entry& entry) const {
  return std::ranges::any_of(reserving_[entry], [this](const std::string& key) {
    const auto* known = use_.claims.known(key, /*uid=*/{});
    return known != nullptr && known->notes.busy && !known->claim.status.is_reserved;
  });
}

void GrantedPolicy::revoke_holders(Entry& entry, const core::Decision& decision, kube::Now now) {
  for (const auto& verdict : decision.plan.verdicts) {
    auto* known = decision.claims[verdict.claim];
    // Only a published grant can be revoked. A holder that is already Revoking keeps its original grace period.
    if (verdict.kind == core::VerdictKind::revoke && known != nullptr &&
        known->claim.status.phase == core::Phase::granted)
      request_revocation(entry, *known, verdict, now);
  }
}

/// Ends holders that have reported an outcome, and waiting claims whose work is already done. Call this only when the
/// decision's state is stored. If the operator crashes before that, the next decision must still find the holder and
/// its outcome.
void GrantedPolicy::end_completed_claims(Entry& entry, const core::Decision& decision, kube::Now now) {
  for (const auto& verdict : decision.plan.verdicts) {
    auto* known = decision.claims[verdict.claim];
    const bool concludes = verdict.kind == core::VerdictKind::finish || verdict.kind == core::VerdictKind::satisfied;
    if (known == nullptr || !concludes || !confirm_primitive(entry, known->claim, now)) continue;
    if (verdict.kind == core::VerdictKind::finish) {
      const bool awaits_count = use_.kind.counts_failures && known->claim.spec.outcome == core::work_failed &&
                                !known->notes.result.is_counted;
      if (!awaits_count) finish(entry, *known, "the outcome is recorded", now);
      continue;
    }
    const core::PhaseChange done{core::Phase::denied, core::done_already,
                                 verdict.message.empty() ? "the work is done already" : verdict.message};
    entry.requeue_if_unsent(*known, use_.writer.end(entry, *known, done, Priority::end, now));
  }
}

/// Returns whether a GET has read the primitive after the operator saw the claim, and otherwise sends that GET. The
/// watch may not show yet what the claim's owner has just changed on the primitive, such as a reset.
bool GrantedPolicy::confirm_primitive(Entry& entry, const core::Claim& claim, kube::Now now) {
  if (claim.metadata.rv <= use_.reader.claims_rv_at_last_get(entry)) return true;
  use_.reader.get_primitive(entry, Priority::end, now);
  return false;
}

void GrantedPolicy::finish(Entry& entry, core::KnownClaim& known, const std::string& message, kube::Now now) {
  const core::PhaseChange ending{core::Phase::finished, known.claim.spec.outcome, message};
  entry.requeue_if_unsent(known, use_.writer.end(entry, known, ending, Priority::grant, now));
}

/// One of the next batches probably grants the claim, and a write now would delay that. But after some seconds without
/// a status, the claim's client would report that no operator runs.
void GrantedPolicy::explain_missed_batch(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto at = known.notes.first_seen + missed_batch_explained_after;
  if (now.mono < at) return entry.requeue_at(at);
  explain_wait(entry, known, core::waiting_of(/*verdict=*/nullptr), entry.primitive->uid, now);
}

/// Writes on a claim why it waits, but only after it has waited for a moment: most claims are granted sooner.
void GrantedPolicy::explain_wait(Entry& entry, core::KnownClaim& known, const core::PhaseChange& waits,
                                 const std::string& primitive_uid, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (shows_reason(claim, waits.reason, waits.message)) return;
  const auto at = known.notes.first_seen + explained_after;
  if (now.mono < at) return entry.requeue_at(at);
  const auto write = [&] -> Outbox::ClaimWrite {
    return {core::acknowledge(use_.kind, claim, waits.reason, waits.message, primitive_uid, now.server)};
  };
  entry.requeue_if_unsent(known, use_.outbox.try_write(known, Priority::cleanup, write, now.mono));
}

void GrantedPolicy::request_revocation(Entry& entry, core::KnownClaim& known, const core::Verdict& verdict,
                                       kube::Now now) {
  const core::Claim& claim = known.claim;
  const auto write = [&] -> Outbox::ClaimWrite {
    const core::Revocation revocation{verdict.reason.empty() ? revoking_reason : verdict.reason, verdict.message,
                                      kube::Duration{verdict.grace}};
    return {core::revoke(use_.kind, claim, revocation, now.server),
            /*ending=*/false,
            {{subject_of(use_.kind, claim), {/*warning=*/true, revocation.reason, revocation.message}}}};
  };
  const auto attempt = use_.outbox.try_write(known, Priority::end, write, now.mono);
  entry.requeue_if_unsent(known, attempt);
  if (attempt.sent())
    use_.journal.log(Journal::Level::info,
                     fmt::format("{} is asked to leave: {}", claim.metadata.key, verdict.message));
}

}  // namespace konductor::engine
