#include "jobs/controller/explanation.hpp"

#include "core/model/readiness.hpp"
#include "core/model/unknown_field.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/controller/running_pod.hpp"
#include "jobs/workloads/annotation_values.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <string>
#include <utility>

namespace konductor::jobs {
namespace {

using core::Mode;
using core::PlanEvent;

bool was_started_with_any(const Workload& job, const std::vector<KeptClaim>& claims) {
  return std::ranges::any_of(claims, [&job](const KeptClaim& claim) { return was_started_with(job, claim); });
}

std::string words_for(const KeptClaim& claim) {
  return primitive_of(claim) + ": " + (claim.message.empty() ? claim.claim.status.reason : claim.message);
}

PlanEvent on_running(const Workload& job, const std::vector<KeptClaim>& claims, const Requirements& needs) {
  const auto& type = *job.type;
  const auto cure = fmt::format("Create such {}s with {}: {}", type.kind, type.hold.path, to_string(type.hold.value));
  if (!was_started_with_any(job, claims)) {
    const auto held = std::ranges::find_if(needs.all, &Requirement::is_held);
    if (!claims.empty() || needs.all.empty()) return {};
    if (held == needs.all.end()) {
      if (job.has_annotation(started_annotation)) return {};
      return {true, "StartedWithoutWaiting", fmt::format("the {} is running, and has not waited. {}", type.kind, cure)};
    }
    const bool has_waited = job.has_annotation(started_annotation) && !job.has_annotation(waiting_annotation);
    return {
        true, "StartedWithout" + held->kind->claim.kind,
        fmt::format("the {} is running without a claim on {}. {}", type.kind, to_string(*held),
                    has_waited ? "The claim that it was started with is gone, so it counts against no limit" : cure)};
  }
  if (job.is_managed_by_kueue() && job.has_annotation(stop_annotation)) {
    return {true, "AnnotationIgnored",
            fmt::format("{} has no effect, because Kueue starts and stops this {}. Delete it to give up its place",
                        stop_annotation, type.kind)};
  }
  const auto holds = std::ranges::find_if(claims, &KeptClaim::holds);
  if (job.is_held && !job.is_managed_by_kueue() && holds != claims.end()) {
    return {false, "Paused",
            fmt::format("the {} is suspended, and keeps {}. Resume it, or give up its place with the annotation {}",
                        type.kind, primitive_of(*holds), stop_annotation)};
  }
  for (const auto& claim : claims) {
    if (std::ranges::any_of(needs.all, [&claim](const Requirement& need) { return is_for(claim, need); })) continue;
    return {true, "RequestChanged",
            fmt::format("the {} keeps {} until it ends. Its new labels and annotations apply only if it is suspended "
                        "and started again",
                        type.kind, primitive_of(claim))};
  }
  return {};
}

Explanation on_silence(const Requirement& need) {
  return {{},
          {true, "NoOperator",
           fmt::format("no operator has answered for {}: check that the operator is running", to_string(need))}};
}

/// Says that the Job sees no such primitive. In another namespace it may exist.
Explanation on_absent(const Workload& job, const Requirement& need) {
  if (need.is_own()) return {};  // it is being made
  const std::string fact = "there is no " + to_string(need);
  if (need.ns.empty()) return {{false, waiting_reason, fact}, {true, not_found_reason, fact}};
  return {{true, core::not_available, to_string(need) + " " + core::unavailable_to(job.name.ns)}};
}

/// Says what the operator has answered on a claim that has not passed.
Explanation on_claim(const Requirement& need, const KeptClaim& kept) {
  const auto& claim = kept.claim;
  if (!claim.status.acknowledged) return on_silence(need);
  if (claim.status.reason.empty()) return {};
  if (is_terminal(claim.status.phase) || claim.status.reason == core::exceeds_limit ||
      claim.status.reason == core::order_unknown || claim.status.reason == core::unknown_field)
    return {{true, claim.status.reason, words_for(kept)}};
  const PlanEvent waits{false, waiting_reason, words_for(kept)};
  if (claim.status.reason == core::not_available) return {waits, {true, claim.status.reason, waits.message}};
  if (claim.status.reason.ends_with(core::not_found_suffix)) return {waits, {true, not_found_reason, waits.message}};
  return {waits};
}

PlanEvent on_closed(const Requirement& need) {
  if (need.is_own())
    return {false, waiting_reason, fmt::format("it waits for {}, by {}", joined(need.items), to_string(need))};
  const std::string round = need.round > 0 ? "round " + std::to_string(need.round) + " of " : "";
  return {false, waiting_reason, round + to_string(need) + " is not " + need.kind->wait.open_phase};
}

PlanEvent on_condition(const Requirement& need, const WatchedPrimitive::Condition& condition) {
  if (condition.reason.empty()) return {};
  return {true, condition.reason, to_string(need) + ": " + condition.message};
}

/// Says why the Job cannot pass a primitive that grants nothing.
Explanation on_watched(const Workload& job, const Requirement& need, const KeptClaim* claim) {
  if (claim != nullptr && is_terminal(claim->claim.status.phase)) return on_claim(need, *claim);
  // The operator records the primitive on a claim that counts. Before that, nobody may learn whether it exists.
  if (is_answered_on_claim(need))
    return claim == nullptr || claim->claim.status.bound_uid.empty() ? Explanation{} : Explanation{on_closed(need)};
  if (!need.is_current()) return on_absent(job, need);
  const auto& state = need.watched->state;
  if (state.is_unanswered) return on_silence(need);
  if (need.is_open) return {};
  if (!state.stalled.reason.empty())
    return {.event = on_condition(need, state.stalled), .cause = state.stalled.message};
  const auto& words = need.watched->message;
  return {on_closed(need), on_condition(need, state.missing), words.empty() ? "" : ": " + words, &need,
          state.missing.message};
}

bool is_worth_telling(const KeptClaim& kept) {
  const auto& claim = kept.claim;
  return !kept.holds() && !claim.status.is_reserved &&
         (!claim.stands_by() || claim.status.reason == core::order_unknown);
}

Explanation about_need(const Requirement* need, Explanation explanation) {
  explanation.need = need;
  return explanation;
}

Explanation on_waiting(const Workload& job, const std::vector<KeptClaim>& claims, const Requirements& needs,
                       bool is_first) {
  std::vector<std::string> grants;
  for (const auto& need : needs.all) {
    const auto* claim = claim_for(need, claims);
    if (need.kind->mode != Mode::granted) {
      if (!is_met(need, claims)) return about_need(&need, on_watched(job, need, claim));
      continue;
    }
    if (claim != nullptr && claim->would_expire()) return about_need(&need, {needs_renewal_event(need)});
    if (claim != nullptr && is_worth_telling(*claim)) return about_need(&need, on_claim(need, *claim));
    grants.push_back(to_string(need));
  }
  if (is_first || std::ranges::any_of(claims, &KeptClaim::holds)) return {};
  return {{false, waiting_reason,
           fmt::format("it waits behind other {}s that need {}", job.type->noun(), joined(grants, " and "))}};
}

}  // namespace

Explanation explain(const Workload& job, const std::vector<KeptClaim>& claims, const Requirements& needs,
                    const Situation& situation) {
  if (job.is_over() || job.is_cancelled || job.must_be_held_again()) return {};
  if (const auto* done = done_claim(claims, needs); done != nullptr && job.suspended) {
    if (job.type->is_batch_job()) return {{false, core::done_already, words_for(*done)}};
    return {{true, core::done_already, words_for(*done) + ". This " + job.type->kind + " is not started: delete it"}};
  }
  if (const auto failure = failure_of(job, claims, needs, situation.now)) {
    const auto* failed = failure->need == nullptr ? nullptr : failure->need->watched;
    return {.event = failure->why, .need = failure->need, .cause = failed == nullptr ? "" : failed->message};
  }
  if (!job.suspended && job.type->is_pod()) {
    const auto event = event_of_running_pod(job, claims, needs.options, situation.now);
    return {event.reason.empty() ? needs.event : event, lost_claim_event(job, claims)};
  }
  if (!needs.event.reason.empty()) return {job.suspended || needs.event.warning ? needs.event : PlanEvent{}};
  if (!job.suspended) return {on_running(job, claims, needs)};
  return was_started_with_any(job, claims) ? Explanation{} : on_waiting(job, claims, needs, situation.is_first);
}

PlanEvent deadlock_event(const Workload& job, const std::vector<std::string>& cycle) {
  return {true, "Deadlock",
          fmt::format("the {} waits for itself: {} > {}. Remove one of these dependencies", job.type->noun(),
                      joined(cycle, " > "), cycle.front())};
}

std::vector<PlanEvent> warnings_about(const Workload& job, const Requirements& needs) {
  std::vector<PlanEvent> warnings;
  if (!needs.idle.empty()) {
    warnings.push_back({true, "AnnotationIgnored",
                        fmt::format("{} has no effect, because none of the kinds that the {} names reads it",
                                    joined(needs.idle), job.type->noun())});
  }
  if (!needs.not_taken.empty()) warnings.push_back({true, "NothingTaken", needs.not_taken});
  if (auto warning = pod_group_event(job, needs.all)) warnings.push_back(std::move(*warning));
  for (const auto& need : needs.all) {
    if (!need.is_current()) continue;
    for (const auto* condition : {&need.watched->state.outdated, &need.watched->state.guessed})
      if (!condition->reason.empty()) warnings.push_back(on_condition(need, *condition));
  }
  return warnings;
}

PlanEvent start_event(const std::vector<KeptClaim>& claims) {
  std::string held;
  for (const auto& claim : claims) {
    if (!claim.holds()) continue;
    held +=
        (held.empty() ? " with " : ", ") + primitive_of(claim) + " (token " + std::to_string(claim.claim.status.token);
    if (!claim.claim.status.given.empty()) held += ", " + claim.kind->given_word + " " + claim.claim.status.given;
    held += ')';
  }
  return {false, "Started", "started" + held};
}

}  // namespace konductor::jobs
