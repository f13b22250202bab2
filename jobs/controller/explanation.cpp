#include "jobs/controller/explanation.hpp"

#include "core/model/readiness.hpp"
#include "core/model/reasons.hpp"
#include "core/model/unknown_field.hpp"
#include "jobs/claims/imposed_limits.hpp"
#include "jobs/claims/on_close.hpp"
#include "jobs/claims/pod_rules.hpp"
#include "jobs/claims/reasons.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/controller/running_pod.hpp"

#include <algorithm>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <string>
#include <utility>

// explain() decides which state the workload is in, and calls the function on_STATE() that words the message for that
// state.
namespace konductor::jobs {
namespace {

using core::PlanEvent;

bool was_started_with_any(const Workload& workload, const Claims& claims) {
  return std::ranges::any_of(claims, [&](const auto& claim) { return was_started_with(workload, claim); });
}

std::string describe_claim(const ManagedClaim& claim) {
  const std::string& why = claim.message.empty() ? claim.claim.status.reason : claim.message;
  return fmt::format("{}: {}", primitive_of(claim), why);
}

/// A claim that newer work supersedes does not count, because the workload's on_replace_annotation decides what happens
/// in that case.
bool is_asked_to_leave(const ManagedClaim& managed) {
  return managed.claim.status.phase == core::Phase::revoking && !is_superseded(managed.claim);
}

PlanEvent revocation_event(const Workload& workload, const ManagedClaim& claim) {
  const WorkloadType& type = *workload.type;
  std::string fix = fmt::format("Delete the {}, or wait until it has finished", type.kind);
  if (type.hold.ends_pods && !workload.is_managed_by_kueue())
    fix = fmt::format("To stop it, set {}: {} together with the annotation {}", type.hold.path,
                      to_string(type.hold.value), stop_annotation);
  return {/*warning=*/true, core::revocation_ignored_reason,
          fmt::format("{} asks the {} to leave, but Konductor does not stop a running {}. {}", primitive_of(claim),
                      type.kind, type.kind, fix)};
}

std::optional<PlanEvent> on_running_without_claim(const Workload& workload, const Claims& claims,
                                                  const Requirements& requirements) {
  if (!claims.empty() || requirements.all.empty()) return std::nullopt;
  const auto& type = *workload.type;
  const auto fix = fmt::format("Create such {}s with {}: {}", type.kind, type.hold.path, to_string(type.hold.value));
  const auto held = std::ranges::find_if(requirements.all, &Requirement::is_held);
  if (held == requirements.all.end()) {
    if (workload.has_annotation(started_annotation)) return std::nullopt;
    return PlanEvent{/*warning=*/true, started_without_waiting_reason,
                     fmt::format("the {} is running, and has not waited. {}", type.kind, fix)};
  }
  // A waiting workload also gets the started_annotation when it gives a claim back, so that alone proves no start.
  const bool has_waited = workload.has_annotation(started_annotation) && !workload.has_annotation(waiting_annotation);
  const std::string advice =
      has_waited ? "The claim that it was started with is gone, so it counts against no limit" : fix;
  return PlanEvent{/*warning=*/true, started_without_prefix + held->kind->claim.kind,
                   fmt::format("the {} is running without a claim on {}. {}", type.kind, to_string(*held), advice)};
}

std::optional<PlanEvent> on_running(const Workload& workload, const Claims& claims, const Requirements& requirements) {
  if (!was_started_with_any(workload, claims)) return on_running_without_claim(workload, claims, requirements);
  const auto& type = *workload.type;
  if (const auto asked = std::ranges::find_if(claims, is_asked_to_leave); asked != claims.end())
    return revocation_event(workload, *asked);
  if (workload.replaces_terminating && !requirements.options.keeps_replacement_policy && held_grant(claims) != nullptr)
    return PlanEvent{
        /*warning=*/true, replacement_policy_changed_reason,
        fmt::format("somebody has changed spec.podReplacementPolicy of the running Job to TerminatingOrFailed. After "
                    "an eviction, two Pods could work under one claim on {}. Set the field to Failed, also in your "
                    "manifest, or accept that risk with the annotation {}: TerminatingOrFailed",
                    primitive_of(*held_grant(claims)), replacement_annotation)};
  if (workload.is_managed_by_kueue() && workload.has_annotation(stop_annotation))
    return PlanEvent{
        /*warning=*/true, annotation_ignored_reason,
        fmt::format("{} has no effect, because Kueue starts and stops this {}. Delete it to give up its place",
                    stop_annotation, type.kind)};
  const auto holds = std::ranges::find_if(claims, &ManagedClaim::holds);
  const bool is_paused = workload.has_suspend_value && !workload.is_managed_by_kueue();
  if (is_paused && holds != claims.end())
    return PlanEvent{
        /*warning=*/false, paused_reason,
        fmt::format("the {} is suspended, and keeps {}. Resume it, or give up its place with the annotation {}",
                    type.kind, primitive_of(*holds), stop_annotation)};
  for (const auto& claim : claims) {
    if (std::ranges::any_of(requirements.all, [&](const auto& wanted) { return is_for(claim, wanted); })) continue;
    return PlanEvent{
        /*warning=*/true, request_changed_reason,
        fmt::format("the {} keeps {} until it ends. Its new labels and annotations apply only if it is suspended "
                    "and started again",
                    type.kind, primitive_of(claim))};
  }
  return std::nullopt;
}

Explanation on_no_operator(const Requirement& requirement) {
  return {{},
          PlanEvent{/*warning=*/true, core::no_operator_reason,
                    fmt::format("no operator has answered for {}: check that the operator is running",
                                to_string(requirement))}};
}

/// A primitive in another namespace may exist, but not allow this namespace.
Explanation on_absent(const Workload& workload, const Requirement& requirement) {
  if (requirement.is_own()) return {};  // it is being created
  const std::string fact = "there is no " + to_string(requirement);
  if (requirement.ns.empty())
    return {PlanEvent{/*warning=*/false, core::waiting_reason, fact},
            PlanEvent{/*warning=*/true, core::not_found_reason, fact}};
  return {PlanEvent{/*warning=*/true, core::not_available,
                    fmt::format("{} {}", to_string(requirement), core::unavailable_to(workload.name.ns))}};
}

Explanation on_claim(const Requirement& requirement, const ManagedClaim& managed) {
  const auto& claim = managed.claim;
  if (!claim.status.acknowledged) return on_no_operator(requirement);
  if (claim.status.reason.empty()) return {};
  const bool warns_at_once = is_terminal(claim.status.phase) || claim.status.reason == core::exceeds_limit ||
                             claim.status.reason == core::order_unknown || claim.status.reason == core::unknown_field ||
                             claim.status.reason == core::cannot_decide;
  if (warns_at_once) return {PlanEvent{/*warning=*/true, claim.status.reason, describe_claim(managed)}};
  const PlanEvent waits{/*warning=*/false, core::waiting_reason, describe_claim(managed)};
  // The primitive may be about to be created or shared. So these reasons become Warnings only if they last.
  if (claim.status.reason == core::not_available)
    return {waits, PlanEvent{/*warning=*/true, claim.status.reason, waits.message}};
  if (claim.status.reason.ends_with(core::not_found_suffix))
    return {waits, PlanEvent{/*warning=*/true, core::not_found_reason, waits.message}};
  return {waits};
}

/// This serves all kinds that open, not only a kind that `closes`.
PlanEvent on_closed(const Requirement& requirement) {
  if (requirement.is_own())
    return {/*warning=*/false, core::waiting_reason,
            fmt::format("it waits for {}, by {}", fmt::join(requirement.items, ", "), to_string(requirement))};
  const auto& open_phase = requirement.kind->wait.open_phase;
  if (requirement.round > 0)
    return {/*warning=*/false, core::waiting_reason,
            fmt::format("round {} of {} is not {}", requirement.round, to_string(requirement), open_phase)};
  return {/*warning=*/false, core::waiting_reason, fmt::format("{} is not {}", to_string(requirement), open_phase)};
}

PlanEvent on_condition(const Requirement& requirement, const WatchedPrimitive::Condition& condition) {
  return {/*warning=*/true, condition.reason, fmt::format("{}: {}", to_string(requirement), condition.message)};
}

/// Explains why the workload cannot pass a primitive that grants nothing.
Explanation on_watched(const Workload& workload, const Requirement& requirement, const ManagedClaim* claim) {
  if (claim != nullptr && is_terminal(claim->claim.status.phase)) return on_claim(requirement, *claim);
  // The operator writes the primitive's UID into the claim. Until then, the message must not reveal whether the
  // primitive exists, because the primitive may be in another namespace.
  const bool is_bound = claim != nullptr && !claim->claim.status.bound_uid.empty();
  if (is_decided_on_claim(requirement)) return is_bound ? Explanation{on_closed(requirement)} : Explanation{};
  if (!requirement.is_current()) return on_absent(workload, requirement);
  const auto& state = requirement.watched->state;
  if (state.is_stale) return on_no_operator(requirement);
  if (requirement.is_open) return {};
  if (state.stalled) return {.event = on_condition(requirement, *state.stalled), .cause = state.stalled->message};
  const auto& message = requirement.watched->message;
  Explanation explanation{
      .event = on_closed(requirement), .progress = message.empty() ? "" : ": " + message, .requirement = &requirement};
  if (state.missing) {
    explanation.late_warning = on_condition(requirement, *state.missing);
    explanation.cause = state.missing->message;
  }
  return explanation;
}

Explanation on_closed_to_claims(const Workload& workload, const Requirement& requirement, kube::WallTime now) {
  if (!requirement.is_current()) return on_absent(workload, requirement);
  const auto& state = requirement.watched->state;
  if (state.is_stale) return on_no_operator(requirement);
  if (state.stalled) return {.event = on_condition(requirement, *state.stalled), .cause = state.stalled->message};
  Explanation explanation{on_closed(requirement)};
  if (!state.why_closed.empty())
    explanation.event->message = fmt::format("{}: {}", to_string(requirement), state.why_closed);
  if (!state.opens_at) return explanation;
  // The workload has no claim that could go unanswered. So only the time shows that no operator opens the primitive.
  if (now < *state.opens_at) {
    explanation.changes_at = state.opens_at;
  } else {
    explanation.late_warning = on_no_operator(requirement).late_warning;
  }
  return explanation;
}

/// A claim that stands by explains the wait only if the operator cannot tell whether the claim's work or other work is
/// newer.
bool is_worth_reporting(const ManagedClaim& managed) {
  const auto& claim = managed.claim;
  return !managed.holds() && !claim.status.is_reserved &&
         (!claim.stands_by() || claim.status.reason == core::order_unknown);
}

Explanation about(const Requirement* requirement, Explanation explanation) {
  explanation.requirement = requirement;
  for (auto* event : {&explanation.event, &explanation.late_warning})
    if (requirement->imposed && event->has_value())
      (*event)->message.insert(0, to_string(*requirement->imposed) + ": ");
  return explanation;
}

/// Explains the first closed requirement. A wait for it can be long, so a fault of another primitive that the workload
/// must pass is reported first.
Explanation on_closed_requirements(const Workload& workload, const Claims& claims, const Requirements& requirements,
                                   kube::WallTime now) {
  std::optional<Explanation> first;
  for (const auto& requirement : requirements.all) {
    Explanation explanation;
    if (requirement.is_closed()) {
      explanation = on_closed_to_claims(workload, requirement, now);
    } else if (requirement.kind->mode != core::Mode::granted && !is_met(requirement, claims)) {
      explanation = on_watched(workload, requirement, claim_for(requirement, claims));
    }
    if (explanation.is_warning() || explanation.late_warning) return about(&requirement, explanation);
    if (requirement.is_closed() && !first) first = about(&requirement, explanation);
  }
  return first.value_or(Explanation{});
}

Explanation on_waiting(const Workload& workload, const Claims& claims, const Requirements& requirements,
                       const StepContext& context) {
  std::vector<std::string> grants;
  for (const auto& requirement : requirements.all) {
    const auto* claim = claim_for(requirement, claims);
    if (requirement.kind->mode != core::Mode::granted) {
      if (!is_met(requirement, claims)) return about(&requirement, on_watched(workload, requirement, claim));
      continue;
    }
    if (claim != nullptr && claim->would_expire()) return about(&requirement, {needs_renewal_event(requirement)});
    if (claim != nullptr && is_worth_reporting(*claim)) return about(&requirement, on_claim(requirement, *claim));
    grants.push_back(to_string(requirement));
  }
  const PlanEvent behind{
      /*warning=*/false, core::waiting_reason,
      fmt::format("it waits behind other {}s that need {}", workload.type->noun(), fmt::join(grants, " and "))};
  if (context.is_paced) return {.late_warning = behind};  // this wait is usually too short to be worth a write
  if (context.may_ask || std::ranges::any_of(claims, &ManagedClaim::holds)) return {};
  return {behind};
}

/// Konductor only lets Kueue queue the workload, and cannot take that back when the primitive closes.
std::optional<PlanEvent> late_start_event(const Workload& workload, const Requirements& requirements) {
  const auto closing = std::ranges::find_if(requirements.all, [](const auto& item) { return item.kind->closes; });
  if (closing == requirements.all.end() || !workload.blocks_kueue_admission()) return std::nullopt;
  return PlanEvent{/*warning=*/true, start_may_be_late_reason,
                   fmt::format("Kueue starts the {} when there is quota, which can be after {} has closed. To prevent "
                               "that, let the Pods wait for it with a scheduling gate in the Pod template instead",
                               workload.type->kind, to_string(*closing))};
}

}  // namespace

Explanation explain(const Workload& workload, const Claims& claims, const Requirements& requirements,
                    const StepContext& context) {
  if (workload.is_over() || workload.is_cancelled || workload.must_suspend_again()) return {};
  // This controller can mark only a batch/v1 Job as complete.
  if (const auto* done = done_claim(claims, requirements); done != nullptr && workload.suspended) {
    if (workload.type->is_batch_job()) return {PlanEvent{/*warning=*/false, core::done_already, describe_claim(*done)}};
    return {
        PlanEvent{/*warning=*/true, core::done_already,
                  fmt::format("{}. This {} is not started: delete it", describe_claim(*done), workload.type->kind)}};
  }
  if (const auto failure = failure_of(workload, claims, requirements, context)) {
    const Requirement* failed = failure->requirement;
    const bool has_state = failed != nullptr && failed->watched != nullptr;
    return {.event = failure->why,
            .requirement = failed,
            .cause = has_state ? failed->watched->message : "",
            .ends_workload = failure->ends_workload};
  }
  if (!workload.suspended && workload.type->is_pod()) {
    const auto event = event_of_running_pod(workload, claims, requirements.options, context);
    return {event ? event : requirements.event, lost_claim_event(workload, claims)};
  }
  if (requirements.event) return {workload.suspended || requirements.has_warning() ? requirements.event : std::nullopt};
  if (!workload.suspended) return {on_running(workload, claims, requirements), find_ignored_on_close(requirements)};
  // The workload is suspended, and still has a claim that it has used or given back. That claim is released first.
  if (was_started_with_any(workload, claims)) return {};
  if (std::ranges::any_of(requirements.all, &Requirement::is_closed))
    return on_closed_requirements(workload, claims, requirements, context.now);
  return on_waiting(workload, claims, requirements, context);
}

PlanEvent deadlock_event(const Workload& workload, const std::vector<std::string>& cycle) {
  return {/*warning=*/true, core::deadlock_reason,
          fmt::format("the {} waits for itself: {} > {}. Remove one of these dependencies", workload.type->noun(),
                      fmt::join(cycle, " > "), cycle.front())};
}

std::vector<PlanEvent> warnings_about(const Workload& workload, const Requirements& requirements) {
  std::vector<PlanEvent> warnings;
  if (!requirements.ignored.empty())
    warnings.push_back({/*warning=*/true, annotation_ignored_reason,
                        fmt::format("{} has no effect, because none of the kinds that the {} names reads it",
                                    fmt::join(requirements.ignored, ", "), workload.type->noun())});
  if (!requirements.overruled.empty())
    warnings.push_back({/*warning=*/true, annotation_ignored_reason,
                        fmt::format("{} has no effect, because a Pod cannot change the terms of an imposed limit",
                                    fmt::join(requirements.overruled, ", "))});
  if (requirements.nothing_taken)
    warnings.push_back({/*warning=*/true, nothing_taken_reason, *requirements.nothing_taken});
  if (auto warning = pod_group_event(workload, requirements.all)) warnings.push_back(std::move(*warning));
  if (auto warning = late_start_event(workload, requirements)) warnings.push_back(std::move(*warning));
  for (const auto& requirement : requirements.all) {
    if (!requirement.is_current()) continue;
    for (const auto* condition : {&requirement.watched->state.outdated, &requirement.watched->state.guessed})
      if (condition->has_value()) warnings.push_back(on_condition(requirement, **condition));
  }
  return warnings;
}

PlanEvent start_event(const Claims& claims) {
  std::vector<std::string> grants;
  for (const auto& claim : claims) {
    if (!claim.holds()) continue;
    const auto& status = claim.claim.status;
    if (status.given.empty())
      grants.push_back(fmt::format("{} (token {})", primitive_of(claim), status.token));
    else
      grants.push_back(
          fmt::format("{} (token {}, {} {})", primitive_of(claim), status.token, claim.kind->given_word, status.given));
  }
  if (grants.empty()) return {/*warning=*/false, started_reason, "started"};
  return {/*warning=*/false, started_reason, fmt::format("started with {}", fmt::join(grants, ", "))};
}

}  // namespace konductor::jobs
