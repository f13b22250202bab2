#include "jobs/controller/start_check.hpp"

#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "kube/values/response.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// Three mechanisms share the state of a workload:
// - Refusals counts refused dry runs and refused real starts. After kube::many_failures of them, the workload
//   withdraws.
// - Outage counts dry runs without a verdict. A webhook that is still unreachable after outage_grace counts as a
//   refusal.
// - in_flight_ keeps the order in which workloads create their first claims. See wait_for_older().
namespace konductor::jobs {
namespace {

constexpr kube::Duration max_withdrawal = std::chrono::hours{1};
constexpr kube::Duration outage_poll = std::chrono::seconds{2};  // for a workload that could otherwise continue

bool is_outage(const Error& error) {
  return is_refused_write(error) ? error.cause.reason == ErrorReason::webhook_unreachable : is_retryable(error.code);
}

bool has_yet_to_ask(const Claims& claims, const Requirements& requirements) {
  return std::ranges::any_of(requirements.all, [&](const auto& requirement) {
    const auto* managed = claim_for(requirement, claims);
    return requirement.kind->mode != core::Mode::observed && (managed == nullptr || managed->claim.stands_by());
  });
}

/// Returns whether the workload would keep its claims, although nothing lets it run.
bool is_running_only_by_annotation(const Workload& workload) {
  const bool may_be_queued_by_kueue = workload.is_managed_by_kueue() && !workload.blocks_kueue_admission();
  return workload.is_running && workload.has_suspend_value && !workload.is_over() && !may_be_queued_by_kueue;
}

/// Waiting claims go first: they need no patch of the workload, which may be refused.
Step withdraw(const Claims& claims, const std::set<std::string>& uids) {
  for (const bool holds : {false, true}) {
    for (const auto& managed : claims) {
      const bool is_live = managed.kind->mode == core::Mode::granted && !is_terminal(managed.claim.status.phase) &&
                           !managed.claim.awaits_record();
      if (is_live && managed.holds() == holds && uids.contains(managed.claim.metadata.uid)) return drop_claim(managed);
    }
  }
  return {};
}

}  // namespace

bool is_refused_write(const Error& error) {
  // An API server that is starting denies permissions for a moment. A webhook can respond with any status.
  const ErrorReason reason = error.cause.reason;
  const bool is_forbidden_by_admission = error.code == Errc::forbidden && !kube::is_missing_permission(error);
  const bool is_from_webhook = reason == ErrorReason::denied_by_webhook || reason == ErrorReason::webhook_unreachable ||
                               reason == ErrorReason::webhook_without_dry_run;
  return error.code == Errc::invalid || is_forbidden_by_admission || is_from_webhook;
}

/// The first of these cases that applies decides:
/// 1. Admission has undone a start only in part. The workload is suspended again, so that it releases its claims.
/// 2. The workload does not wait, or the step cannot lead to a start. The step needs no check.
/// 3. A dry run has passed. The workload takes the step, but creates its first claim only after older workloads.
/// 4. Dry runs get no verdict, and outage_grace has not passed yet. admit_in_outage() decides.
/// 5. The workload needs a dry run. It is sent now, or after the back-off if earlier dry runs were refused.
std::optional<Step> StartCheck::admit(const std::string& key, const KnownWorkload& known,
                                      const Requirements& requirements, const Step& step, kube::Now now) {
  const auto found = workloads_.find(key);
  if (known.workload && is_running_only_by_annotation(*known.workload)) {
    // If Kueue manages the workload, Kueue's annotation shows the undone start to every replica. Any other workload
    // looks as if a user had paused it, so only the replica that saw the response knows that the start was undone.
    const bool saw_undone_start = found != workloads_.end() && found->second.is_half_started;
    if (saw_undone_start || known.workload->is_managed_by_kueue()) return Step{Step::Kind::suspend};
  }
  if (found != workloads_.end()) found->second.is_half_started = false;
  if (!known.workload || !known.workload->suspended || known.workload->is_over() || requirements.all.empty()) {
    forget(key);
    return step;
  }
  const bool asks = step.kind == Step::Kind::create_claim || step.kind == Step::Kind::confirm;
  const bool starts = step.kind == Step::Kind::start;
  if (!asks && !starts && step.kind != Step::Kind::none) return step;
  const PerWorkload& state = workloads_[key];
  // The last dry run passed, and the workload has lost no claim since then.
  if (state.passed == known.dropped_claims.size()) {
    if (asks && known.claims.empty() && wait_for_older(*known.workload, requirements, now.mono)) return Step{};
    return step;
  }
  if (state.outage && now.mono < state.outage->end) return admit_in_outage(known, requirements, step, now);
  // Skip the dry run if the workload asks for no more claims. Otherwise send it early, so that it delays no handoff.
  const kube::Retry& retry = state.refusals.retry;
  const bool has_never_failed = retry.failures == 0 && !state.outage;
  if (has_never_failed && !asks && (starts || !has_yet_to_ask(known.claims, requirements))) return step;
  if (now.mono >= retry.not_before) {
    send_dry_run(known, requirements, /*has_all_grants=*/starts, now);
    return std::nullopt;
  }
  parts_.due.add(key, retry.not_before);
  return has_withdrawn(key) ? withdraw(known.claims, state.claims) : Step{};
}

/// During an outage the workload may queue for held grants, and may reserve consumed grants. It uses up no grant,
/// creates no claim on a primitive that only counts claims, and does not start.
std::optional<Step> StartCheck::admit_in_outage(const KnownWorkload& known, const Requirements& requirements, Step step,
                                                kube::Now now) {
  const std::string key = known.workload->key();
  const PerWorkload& state = workloads_.at(key);
  if (step.kind == Step::Kind::create_claim || step.kind == Step::Kind::confirm) {
    const bool creates = step.kind == Step::Kind::create_claim;
    const core::KindDeclaration& kind = creates ? *step.requirement->kind : *step.claim->kind;
    if (creates && kind.consumes() && std::ranges::none_of(requirements.all, &Requirement::is_held))
      step.intent = core::Intent::reserve;
    const bool uses_up_grant = kind.consumes() && step.intent == core::Intent::acquire;
    if (kind.mode == core::Mode::granted && !uses_up_grant) {
      if (known.claims.empty() && wait_for_older(*known.workload, requirements, now.mono)) return Step{};
      return step;
    }
  }
  const Outage& outage = *state.outage;
  const bool could_continue = step.kind != Step::Kind::none;
  const auto retry_at = std::min(outage.retry.not_before, could_continue ? outage.last + outage_poll : outage.end);
  if (now.mono >= retry_at) {
    send_dry_run(known, requirements, /*has_all_grants=*/step.kind == Step::Kind::start, now);
    return std::nullopt;
  }
  parts_.due.add(key, retry_at);
  return could_continue ? Step{} : step;
}

/// Returns whether the workload keeps its position.
bool StartCheck::note_outage(PerWorkload& state, const Error& error, kube::MonoTime now) const {
  if (!is_outage(error) || state.refusals.retry.failures >= kube::many_failures) {
    state.outage.reset();
    return false;
  }
  if (!state.outage) state.outage = Outage{now + outage_grace, error.detail};
  state.outage->last = now;
  // fail() doubles the pause only for a retryable error, so it gets Errc::unavailable instead of the real error.
  state.outage->retry.fail({Errc::unavailable, {}}, {parts_.settings.retry_first, parts_.settings.retry_max}, now);
  return now < state.outage->end;
}

void StartCheck::send_dry_run(const KnownWorkload& known, const Requirements& requirements, bool has_all_grants,
                              kube::Now now) {
  const Workload& workload = *known.workload;
  PerWorkload& state = workloads_[workload.key()];
  state.request = parts_.outbox.next_id();
  state.claims.clear();
  for (const auto& managed : known.claims) state.claims.insert(managed.claim.metadata.uid);
  Refusals& refusals = state.refusals;
  // Later workloads wait for this dry run only if the workload's previous dry runs have not failed.
  if (refusals.retry.failures == 0 && !state.outage) {
    DryRun& run = in_flight_[state.request];
    run = {now.mono + parts_.settings.keep_order_for, /*primitives=*/{}};
    for (const Requirement& requirement : requirements.all)
      if (requirement.kind->mode != core::Mode::observed)
        run.primitives.insert(parts_.view.primitive_key(workload, requirement));
  }
  // If real starts are refused twice although dry runs pass, a passing dry run proves nothing. It then counts only if
  // the workload has all its grants, or at `ask_at`.
  const bool is_undetectable = refusals.refused_starts > 1;
  refusals.is_final = is_undetectable && std::ranges::any_of(requirements.all, &Requirement::is_consumed);
  const bool success_counts = !is_undetectable || has_all_grants || (!refusals.is_final && now.mono >= refusals.ask_at);

  Call call = patch_call(parts_.view, workload);
  call.handle = [this, workload, request = state.request, lost_claims = known.dropped_claims.size(), success_counts](
                    const Result<nlohmann::json>& response, kube::Now then) -> Result<CallResult> {
    finish(request);
    return on_dry_run(workload, response, success_counts ? std::optional(lost_claims) : std::nullopt, then.mono);
  };
  parts_.outbox.send(std::move(call), dry_run_of_start(workload, requirements, now.server));
}

/// `passed` becomes PerWorkload::passed if the dry run succeeds. It is absent if a success proves nothing.
Result<CallResult> StartCheck::on_dry_run(const Workload& workload, const Result<nlohmann::json>& response,
                                          std::optional<std::size_t> passed, kube::MonoTime now) {
  PerWorkload& state = workloads_[workload.key()];
  std::optional<std::string> refusal;
  // A webhook that supports no dry runs says nothing about the real start, so that error counts as a pass.
  if (response) {
    refusal = undone_part_of_start(workload, *response);
  } else if (const Error& error = response.error(); error.cause.reason != ErrorReason::webhook_without_dry_run) {
    if (note_outage(state, error, now)) return CallResult::undecided;
    if (!is_refused_write(error)) return mark_deleted_if_gone(parts_.view, workload.key(), error);
    refusal = error.detail;
  }
  // An outage that now counts as a refusal stays recorded. Otherwise the next error would begin a new outage_grace.
  if (response || !refusal) state.outage.reset();
  // refused_starts counts only the refusals that dry runs do not show.
  if (refusal) state.refusals.refused_starts = 0;
  if (refusal || !passed) {
    note_refusal(state, refusal.value_or(state.refusals.last_message), now);
    return CallResult::undecided;
  }
  state.passed = passed;
  // If a real start was refused, a passing dry run does not show that the problem is solved, so the refusals stay.
  if (state.refusals.refused_starts == 0) state.refusals = {};
  return CallResult::succeeded;
}

void StartCheck::on_undone_start(const std::string& key, std::string message, kube::MonoTime now) {
  on_refused_start(key, std::move(message), now);
  workloads_[key].is_half_started = true;
}

void StartCheck::on_refused_start(const std::string& key, std::string message, kube::MonoTime now) {
  PerWorkload& state = workloads_[key];
  note_refusal(state, std::move(message), now);
  Refusals& refusals = state.refusals;
  ++refusals.refused_starts;
  // Pause for as long as the refusals have lasted, so that the pauses double.
  refusals.ask_at = now + std::clamp(now - refusals.first, parts_.settings.retry_max, max_withdrawal);
}

void StartCheck::note_refusal(PerWorkload& state, std::string message, kube::MonoTime now) const {
  state.passed.reset();
  Refusals& refusals = state.refusals;
  if (refusals.retry.failures == 0) refusals.first = now;
  // Report a new message only once it repeats. A message that always changes would keep an alert from firing.
  if (refusals.retry.failures == 0 || message == refusals.last_message) refusals.reported_message = message;
  refusals.last_message = std::move(message);
  refusals.retry.fail({Errc::unavailable, {}}, {parts_.settings.retry_first, parts_.settings.retry_max}, now);
}

/// Lets the workload wait if an earlier dry run is still in flight, and returns whether it waits. Responses come in any
/// order, but workloads that share a primitive must create their claims in the order of their dry runs.
bool StartCheck::wait_for_older(const Workload& workload, const Requirements& requirements, kube::MonoTime now) {
  const std::string key = workload.key();
  const std::uint64_t own_request = workloads_.at(key).request;
  for (auto& [request, run] : in_flight_) {
    if (request > own_request) break;
    const auto is_shared = [&](const Requirement& requirement) {
      return run.primitives.contains(parts_.view.primitive_key(workload, requirement));
    };
    if (run.until <= now || std::ranges::none_of(requirements.all, is_shared)) continue;
    run.behind.insert(key);
    parts_.due.add(key, run.until);
    return true;
  }
  return false;
}

void StartCheck::finish(std::uint64_t request) {
  if (const auto run = in_flight_.extract(request))
    for (const auto& key : run.mapped().behind) parts_.due.add(key);
}

std::optional<core::PlanEvent> StartCheck::refusal(const std::string& key) const {
  const auto found = workloads_.find(key);
  if (found == workloads_.end() || found->second.refusals.retry.failures < kube::many_failures) return std::nullopt;
  const Refusals& refusals = found->second.refusals;
  if (!refusals.is_final)
    return core::PlanEvent{/*warning=*/true, start_refused,
                           "the API server refuses its start: " + refusals.reported_message};
  return core::PlanEvent{/*warning=*/true, start_refused,
                         fmt::format("each attempt uses up a grant, so it waits until you create it again or restart "
                                     "konductor {}. The API server has refused its start, but not a dry run: {}",
                                     parts_.view.types().front().program(), refusals.reported_message)};
}

std::optional<core::PlanEvent> StartCheck::outage(const std::string& key) const {
  const auto found = workloads_.find(key);
  if (found == workloads_.end()) return std::nullopt;
  const auto& current = found->second.outage;
  if (!current || current->retry.failures < kube::many_failures) return std::nullopt;
  return core::PlanEvent{/*warning=*/true, request_failed,
                         fmt::format("it cannot start now, and keeps its position in the queue for at least {}: {}",
                                     kube::to_string(outage_grace), current->first_message)};
}

bool StartCheck::has_withdrawn(const std::string& key) const {
  return refusal(key) && !workloads_.at(key).passed;
}

}  // namespace konductor::jobs
