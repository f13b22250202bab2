#include "operator/policies/counted_policy.hpp"

#include "core/model/claim_writes.hpp"
#include "kube/values/text.hpp"
#include "operator/claims/reasons.hpp"

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// A timeout of the plugin must not overlook a claim that came in time. So decision_time() holds back the plugin's clock
// while claims cannot be counted yet, and must_list() demands a list of the claims at a timeout.
namespace konductor::engine {

CountedPolicy::CountedPolicy(const Uses& uses)
    : use_(uses),
      finder_({uses.kind, uses.claims, uses.primitives, uses.led_since, uses.outbox, uses.journal, uses.back_off}),
      replacements_({uses.kind, uses.claims, uses.primitives, uses.pods, uses.writer, uses.outbox, uses.back_off}) {}

void CountedPolicy::serve(Entry& entry, kube::Now now) {
  finder_.drop_resolved(entry);
  std::erase_if(unbound_[entry], [this](const std::string& key) {
    const auto* known = use_.claims.known(key);
    return known == nullptr || known->is_ending() || !known->claim.status.bound_uid.empty();
  });
  if (!entry.is_live() || !use_.reader.reread_after_failure(entry, now)) return;
  if (!replacements_.begin_decision(entry, now)) return;
  if (unbound_[entry].empty() && !finder_.is_searching(entry)) replacements_.record(entry, now);
  if (const auto at = use_.status.next_write(entry); now.mono < at) return entry.requeue_at(at);
  auto& decider = use_.decider;
  if (const auto step = next_step(decider.obstacles_of(entry, now)); step != Step::decide)
    return decider.handle_obstacle(entry, /*ledger=*/nullptr, step, now);
  const auto role_of = [&entry](const core::Claim& claim) {
    const bool counts = !core::is_terminal(claim.status.phase) && core::may_count(*entry.primitive, claim);
    return counts ? UnknownFields::Role::counts : UnknownFields::Role::none;
  };
  if (decider.check_fields(entry, /*ledger=*/nullptr, role_of, now).stop) return;
  const auto time = decision_time(entry, now);
  const auto decision = decide(entry, time, now);
  if (!decider.accept(entry, /*ledger=*/nullptr, decision, now)) return;
  if (must_list(entry, *decision, now)) return list_claims(entry, std::max(time, now.server), now);
  if (!decider.follow_plan(entry, *decision, now)) return;
  auto shown = use_.status.status_of(entry, *decision, find_readiness_problem(entry, now));
  const bool state_changes = use_.status.record(entry, /*ledger=*/nullptr, *decision, std::move(shown), now);
  apply_verdicts(entry, *decision, state_changes, now);
}

Result<core::Decision> CountedPolicy::preview(const Entry& entry, kube::Now now) const {
  return decide_at(core::plan_time(*entry.primitive, now.server), entry, now);
}

void CountedPolicy::forget(const kube::NamespacedName& primitive) {
  finder_.forget(primitive);
  replacements_.forget(primitive);
  unbound_.forget(primitive);
}

bool CountedPolicy::prepare(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (claim.crosses_namespaces()) bind(entry, known, now);
  // A claim that is older than its primitive, and has no owner reference, may be meant for a deleted one of this name.
  const bool is_waiting = claim.status.phase == core::Phase::pending && !claim.metadata.deleting;
  const bool is_older = entry.primitive && claim.metadata.created < entry.primitive->created;
  if (is_waiting && is_older && claim.metadata.owner_uid.empty() && !claim.crosses_namespaces()) {
    deny_as_too_old(entry, known, now);
    return false;
  }
  if (core::is_unresolved(use_.kind, claim)) finder_.find(entry, known, now);
  replacements_.check(entry, known, now);
  if (known.notes.discarded) discard(entry, known, now);
  return true;
}

/// A claim of another namespace is bound before it is counted. The UID later shows whether the primitive that counted
/// the claim is gone.
void CountedPolicy::bind(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::Claim& claim = known.claim;
  if (!entry.is_live() || claim.status.phase != core::Phase::pending || claim.metadata.deleting) return;
  if (!claim.status.bound_uid.empty() || !use_.terms.admits(claim, &*entry.primitive)) return;
  unbound_[entry].insert(claim.metadata.key);
  const auto write = [&] -> Outbox::ClaimWrite {
    return {core::record_primitive(use_.kind, claim, entry.primitive->uid)};
  };
  entry.defer_if_unsent(known, use_.outbox.try_write(known, Priority::end, write, now.mono));
}

void CountedPolicy::deny_as_too_old(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const core::PhaseChange older{
      core::Phase::denied, older_reason,
      fmt::format("this claim is older than {} {}, and may be meant for a deleted one of that name: "
                  "delete the claim and create it again",
                  use_.kind.names.singular, entry.name.name)};
  entry.defer_if_unsent(known, use_.writer.deny(entry, known, older, Priority::cleanup, now));
}

void CountedPolicy::discard(Entry& entry, core::KnownClaim& known, kube::Now now) {
  const auto at = known.notes.first_seen + use_.settings.keep_terminal;
  if (now.mono < at) return entry.due.add(known, at);
  if (entry.primitive && !known.is_ending() && core::may_count(*entry.primitive, known.claim))
    use_.writer.remove(entry, known, now);
}

void CountedPolicy::on_response(const InFlight& context, const Result<kube::Response>& response, kube::Now now) {
  if (const auto* sent = std::get_if<SentReplacementLookup>(&context))
    return replacements_.on_response(*sent, response, now);
  finder_.on_response(std::get<SentParticipantLookup>(context), response, now);
}

Result<core::Decision> CountedPolicy::decide_at(kube::WallTime time, const Entry& entry, kube::Now now) const {
  const core::Ledger no_ledger;
  const auto is_eligible = [&](const core::KnownClaim& known) {
    return core::may_count(*entry.primitive, known.claim) && !replacements_.is_unsettled(entry, known.claim);
  };
  return use_.decider.decide_at(time, entry, {no_ledger, is_eligible}, now);
}

/// Returns the time that the plugin sees. While some claims cannot be counted yet, this time is 1 µs before the request
/// of the oldest such claim. So no timeout of the plugin expires before these claims are counted.
kube::WallTime CountedPolicy::decision_time(const Entry& entry, kube::Now now) const {
  constexpr auto max_binding_wait = std::chrono::minutes{1};  // then timeouts no longer wait for bind()
  auto time = std::min(finder_.decision_time(entry, now), replacements_.decision_time(entry, now));
  for (const auto& key : unbound_[entry]) {
    const auto* known = use_.claims.known(key);
    if (known == nullptr || now.mono >= known->notes.first_seen + max_binding_wait) continue;
    time = std::min(time, kube::WallTime{kube::Duration{known->claim.spec.requested_at - 1}});
  }
  return core::plan_time(*entry.primitive, time);
}

/// If there are more than `max_claims` claims, the plugin does not see the youngest claims, so no timeout may expire.
/// The plugin then decides again, for the time of its last stored state. Each claim that the plugin discards makes room
/// for another claim in a later decision.
Result<core::Decision> CountedPolicy::decide(const Entry& entry, kube::WallTime time, kube::Now now) const {
  auto decision = decide_at(time, entry, now);
  if (!decision || decision->over_claim_limit == 0) return decision;
  const kube::WallTime created{kube::Duration{entry.primitive->created}};
  return decide_at(core::plan_time(*entry.primitive, created), entry, now);
}

/// Returns whether a timeout of the plugin has expired since the last list of the claims. They must then be listed
/// before the new state is stored, because a lagging watch may lack a claim that came in time.
bool CountedPolicy::must_list(const Entry& entry, const core::Decision& decision, kube::Now now) const {
  if (use_.kind.mode != core::Mode::counted) return false;  // this kind has no claims
  if (!decision.plan.state || !core::changes_state(*entry.primitive, *decision.plan.state)) return false;
  // If the last list seems to be from the future, the server's clock was set back. Then that list does not count.
  const auto listed_at = use_.reader.listed_at(entry);
  const auto listed = listed_at <= std::max(decision.now, now.server) ? listed_at : kube::WallTime{};
  const kube::WallTime created{kube::Duration{entry.primitive->created}};
  const auto since = core::plan_time(*entry.primitive, std::max(listed, created));
  // Ask the plugin as if it were the time of the last list. Its `look_again_at` is then the first timeout after that.
  const auto earlier = decide_at(std::min(since, decision.now), entry, now);
  if (!earlier || !earlier->plan.look_again_at) return false;
  const auto timeout_at = kube::WallTime{kube::Duration{*earlier->plan.look_again_at}};
  return listed < timeout_at && timeout_at <= decision.now;
}

void CountedPolicy::list_claims(Entry& entry, kube::WallTime time, kube::Now now) {
  if (const auto failure = use_.reader.find_list_failure(entry)) {
    auto message =
        fmt::format("the timeout is over, but the operator cannot list the claims that arrived in time: {}", *failure);
    use_.status.report_not_ready(entry, /*ledger=*/nullptr, {claims_not_listed_reason, std::move(message)}, now);
  }
  use_.reader.list_claims(entry, time);
}

std::optional<core::PlanCondition> CountedPolicy::find_readiness_problem(const Entry& entry, kube::Now now) const {
  if (auto refused = find_binding_problem(entry)) return refused;
  if (auto unknown = replacements_.find_problem(entry)) return unknown;
  return finder_.find_counting_problem(entry, now);
}

std::optional<core::PlanCondition> CountedPolicy::find_binding_problem(const Entry& entry) const {
  for (const auto& key : unbound_[entry]) {
    const auto* known = use_.claims.known(key);
    if (known == nullptr) continue;
    const auto failure = use_.writer.find_write_failure(*known);
    if (!failure) continue;
    return core::PlanCondition{
        "Ready", core::ConditionStatus::false_, claim_not_marked_reason,
        fmt::format(
            "{} is not counted until it is bound to the UID of this {}, and the API server refuses that write: {}", key,
            use_.kind.names.singular, *failure)};
  }
  return std::nullopt;
}

/// `state_changes` means that the decision has a state that is not stored yet.
void CountedPolicy::apply_verdicts(Entry& entry, const core::Decision& decision, bool state_changes, kube::Now now) {
  for (const auto& [known, verdict] : decision.unserved) {
    if (!core::is_refusal(verdict)) continue;
    entry.requeue_if_unsent(*known, use_.writer.deny(entry, *known, core::denial_of(verdict), Priority::end, now));
  }
  // The new state may never be stored. Until it is, no claim may be deleted because of it.
  if (state_changes || use_.status.is_writing(entry)) return;
  for (const auto& [known, verdict] : decision.unserved) {
    const bool discarded = verdict != nullptr && verdict->kind == core::VerdictKind::discard;
    if (discarded) use_.statistics.forget_claim(known->claim.metadata.uid, now.server);  // it no longer waits
    if (known->notes.discarded != discarded) {
      known->notes.discarded = discarded;
      entry.due.add(*known, now.mono);
    }
    if (known->claim.status.served.empty()) publish_verdict(entry, *known, verdict, now);
  }
}

/// Copies the primitive's result (open or failed) to a claim. The result comes from the stored primitive, because
/// another operator could still overrule a result that is not stored yet.
///
/// The owner of a surplus claim gets a warning, because the primitive has opened without that claim. The client of a
/// late claim waits to learn whether the claim is surplus.
void CountedPolicy::publish_verdict(Entry& entry, core::KnownClaim& known, const core::Verdict* decided,
                                    kube::Now now) {
  const bool is_surplus =
      decided != nullptr && decided->kind == core::VerdictKind::wait && decided->reason == core::surplus;
  // Only surplus, late and cross-namespace claims need a copy. The owners of all other claims read the primitive.
  if (!is_surplus && !known.claim.spec.is_late && !known.claim.crosses_namespaces()) return;
  const auto& wait = use_.kind.wait;
  if (wait.open_phase.empty()) return;
  const auto& primitive = *entry.primitive->object;
  const auto round = core::has_rounds(primitive, wait) ? core::Round(known.claim.spec.round) : core::Round();
  auto verdict = core::wait_verdict(primitive, wait, round);
  if (verdict.kind == core::WaitVerdict::Kind::waiting) return;
  if (is_surplus) verdict.warning = kube::unless_empty(decided->message);
  const auto write = [&] -> Outbox::ClaimWrite {
    return {core::publish_verdict(use_.kind, known.claim, verdict, now.server)};
  };
  entry.requeue_if_unsent(known, use_.outbox.try_write(known, Priority::end, write, now.mono));
}

}  // namespace konductor::engine
