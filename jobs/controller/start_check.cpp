#include "jobs/controller/start_check.hpp"

#include "jobs/controller/workload_calls.hpp"
#include "jobs/controller/workload_patches.hpp"
#include "kube/values/response.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

constexpr kube::Duration longest_withdrawal = std::chrono::hours{1};
constexpr kube::Duration outage_poll = std::chrono::seconds{2};  // for a Job whose turn has come

/// Returns whether the write has failed without a verdict of admission.
bool is_outage(const Error& error) {
  return is_refused_write(error) ? error.cause.reason == ErrorReason::webhook_unreachable : is_retryable(error.code);
}

bool has_yet_to_ask(const std::vector<KeptClaim>& claims, const Requirements& needs) {
  return std::ranges::any_of(needs.all, [&claims](const Requirement& need) {
    const auto* kept = claim_for(need, claims);
    return need.kind->mode != core::Mode::observed && (kept == nullptr || kept->claim.stands_by());
  });
}

/// Drops the claims with these UIDs. Those that wait go first: they need no mark, which may be refused too.
Step withdraw(const std::vector<KeptClaim>& claims, const std::set<std::string>& uids) {
  for (const bool holds : {false, true}) {
    for (const auto& kept : claims) {
      const bool is_live = kept.kind->mode == core::Mode::granted && !is_terminal(kept.claim.status.phase) &&
                           !kept.claim.awaits_record();
      if (is_live && kept.holds() == holds && uids.contains(kept.claim.metadata.uid)) return drop_claim(kept);
    }
  }
  return {};
}

}  // namespace

bool is_refused_write(const Error& error) {
  // An API server that is starting denies permissions for a moment. A webhook can answer with any status.
  const ErrorReason reason = error.cause.reason;
  return error.code == Errc::invalid || (error.code == Errc::forbidden && !kube::is_missing_permission(error)) ||
         reason == ErrorReason::denied_by_webhook || reason == ErrorReason::webhook_unreachable ||
         reason == ErrorReason::webhook_without_dry_run;
}

std::optional<Step> StartCheck::admit(const std::string& key, const KnownJob& known, const Requirements& needs,
                                      const Step& step, kube::Now now) {
  if (!known.job || !known.job->suspended || known.job->is_over() || needs.all.empty()) {
    forget(key);
    return step;
  }
  const bool asks = step.kind == Step::Kind::ask || step.kind == Step::Kind::confirm;
  const bool starts = step.kind == Step::Kind::start;
  if (!asks && !starts && step.kind != Step::Kind::rest) return step;
  const PerJob& state = jobs_[key];
  if (state.passed == known.lost.size())
    return asks && known.claims.empty() && wait_for_older(*known.job, needs, now.mono) ? Step{} : step;
  if (state.outage && now.mono < state.outage->end) return admit_in_outage(known, needs, step, now);
  // A Job that asks only later has its dry run while it waits, so that no handoff waits for that.
  const kube::Retry& retry = state.refusals.retry;
  if (retry.failures == 0 && !state.outage && !asks && (starts || !has_yet_to_ask(known.claims, needs))) return step;
  if (now.mono >= retry.not_before) {
    send_dry_run(known, needs, starts, now);
    return std::nullopt;
  }
  use_.due.add(key, retry.not_before);
  return has_withdrawn(key) ? withdraw(known.claims, state.claims) : Step{};
}

/// The Job joins the queues, but uses nothing up, arrives nowhere, and does not start.
std::optional<Step> StartCheck::admit_in_outage(const KnownJob& known, const Requirements& needs, Step step,
                                                kube::Now now) {
  const std::string key = known.job->key();
  const PerJob& state = jobs_.at(key);
  if (step.kind == Step::Kind::ask || step.kind == Step::Kind::confirm) {
    const bool creates = step.kind == Step::Kind::ask;
    const core::KindDeclaration& kind = creates ? *step.need->kind : *step.claim->kind;
    if (creates && kind.consumes() && std::ranges::none_of(needs.all, &Requirement::is_held))
      step.intent = core::Intent::reserve;
    if (kind.mode == core::Mode::granted && (!kind.consumes() || step.intent != core::Intent::acquire))
      return known.claims.empty() && wait_for_older(*known.job, needs, now.mono) ? Step{} : step;
  }
  const Outage& outage = *state.outage;
  const bool has_turn = step.kind != Step::Kind::rest;
  const auto retry_at = std::min(outage.retry.not_before, has_turn ? outage.last + outage_poll : outage.end);
  if (now.mono >= retry_at) {
    send_dry_run(known, needs, step.kind == Step::Kind::start, now);
    return std::nullopt;
  }
  use_.due.add(key, retry_at);
  return has_turn ? Step{} : step;
}

/// Returns whether the Job keeps its position after this error of a dry run.
bool StartCheck::note_outage(PerJob& state, const Error& error, kube::MonoTime now) const {
  if (!is_outage(error) || state.refusals.retry.failures >= kube::many_failures) {
    state.outage.reset();
    return false;
  }
  if (!state.outage) state.outage = Outage{now + outage_grace, error.detail};
  state.outage->last = now;
  state.outage->retry.fail({Errc::unavailable, {}}, {use_.settings.retry_first, use_.settings.retry_max}, now);
  return now < state.outage->end;
}

void StartCheck::send_dry_run(const KnownJob& known, const Requirements& needs, bool has_all_grants, kube::Now now) {
  const Workload& job = *known.job;
  PerJob& state = jobs_[job.key()];
  state.request = use_.outbox.next_id();
  state.claims.clear();
  for (const auto& kept : known.claims) state.claims.insert(kept.claim.metadata.uid);
  Refusals& refusals = state.refusals;
  if (refusals.retry.failures == 0 && !state.outage) {
    DryRun& run = in_flight_[state.request] = {now.mono + use_.settings.keep_order_for, {}};
    for (const Requirement& need : needs.all)
      if (need.kind->mode != core::Mode::observed) run.primitives.insert(use_.view.primitive_key(job, need));
  }
  // A dry run that has passed between two refused starts proves nothing. Only a real start can.
  const bool is_blind = refusals.unforeseen > 1;
  refusals.is_final =
      is_blind && std::ranges::any_of(needs.all, [](const Requirement& one) { return one.kind->consumes(); });
  const bool may_pass = !is_blind || has_all_grants || (!refusals.is_final && now.mono >= refusals.ask_at);

  Call call = job_write_call(use_.view, job);
  call.take = [this, key = job.key(), request = state.request, lost = known.lost.size(), may_pass](
                  const Result<nlohmann::json>& answer, kube::Now then) -> Result<Answered> {
    finish(request);
    PerJob& checked = jobs_[key];
    if (!answer && answer.error().cause.reason != ErrorReason::webhook_without_dry_run) {
      if (note_outage(checked, answer.error(), then.mono)) return Answered::undecided;
      if (!is_refused_write(answer.error())) return lose_job_if_gone(use_.view, key, answer.error());
      checked.refusals.unforeseen = 0;
      note_refusal(checked, answer.error().detail, then.mono);
      return Answered::undecided;
    }
    checked.outage.reset();
    if (!may_pass) {
      note_refusal(checked, checked.refusals.last_words, then.mono);
      return Answered::undecided;
    }
    checked.passed = lost;
    if (checked.refusals.unforeseen == 0) checked.refusals = {};
    return Answered::succeeded;
  };
  use_.outbox.send(std::move(call), dry_run_of_start(job, needs, now.server));
}

void StartCheck::on_refused_start(const std::string& key, const Error& error, kube::MonoTime now) {
  PerJob& state = jobs_[key];
  note_refusal(state, error.detail, now);
  Refusals& refusals = state.refusals;
  ++refusals.unforeseen;
  refusals.ask_at = now + std::clamp(now - refusals.first, use_.settings.retry_max, longest_withdrawal);
}

void StartCheck::note_refusal(PerJob& state, std::string words, kube::MonoTime now) const {
  state.passed.reset();
  Refusals& refusals = state.refusals;
  if (refusals.retry.failures == 0) refusals.first = now;
  // Words that differ each time, as by the id of a request, would keep an alert from firing.
  if (refusals.retry.failures == 0 || words == refusals.last_words) refusals.quoted_words = words;
  refusals.last_words = std::move(words);
  refusals.retry.fail({Errc::unavailable, {}}, {use_.settings.retry_first, use_.settings.retry_max}, now);
}

/// Answers come in any order, but Jobs must ask in the order of their dry runs. Returns whether this Job has to wait.
bool StartCheck::wait_for_older(const Workload& job, const Requirements& needs, kube::MonoTime now) {
  const std::string key = job.key();
  const std::uint64_t own = jobs_.at(key).request;
  for (auto& [request, run] : in_flight_) {
    if (request > own) break;
    const auto is_shared = [&](const Requirement& need) {
      return run.primitives.contains(use_.view.primitive_key(job, need));
    };
    if (run.until <= now || std::ranges::none_of(needs.all, is_shared)) continue;
    run.behind.insert(key);
    use_.due.add(key, run.until);
    return true;
  }
  return false;
}

void StartCheck::finish(std::uint64_t request) {
  if (const auto run = in_flight_.extract(request))
    for (const auto& key : run.mapped().behind) use_.due.add(key);
}

std::optional<core::PlanEvent> StartCheck::refusal(const std::string& key) const {
  const auto found = jobs_.find(key);
  if (found == jobs_.end() || found->second.refusals.retry.failures < kube::many_failures) return std::nullopt;
  const Refusals& refusals = found->second.refusals;
  if (!refusals.is_final)
    return core::PlanEvent{true, start_refused, "the API server refuses its start: " + refusals.quoted_words};
  return core::PlanEvent{true, start_refused,
                         fmt::format("each attempt uses up a grant, so it waits until you create it again or restart "
                                     "konductor {}. The API server has refused its start, but not a dry run: {}",
                                     use_.view.types().front().program(), refusals.quoted_words)};
}

std::optional<core::PlanEvent> StartCheck::outage(const std::string& key) const {
  const auto found = jobs_.find(key);
  if (found == jobs_.end()) return std::nullopt;
  const auto& current = found->second.outage;
  if (!current || current->retry.failures < kube::many_failures) return std::nullopt;
  return core::PlanEvent{true, request_failed,
                         fmt::format("it cannot start now, and keeps its position in the queue for at least {}: {}",
                                     kube::to_string(outage_grace), current->first_words)};
}

bool StartCheck::has_withdrawn(const std::string& key) const {
  return refusal(key) && !jobs_.at(key).passed;
}

}  // namespace konductor::jobs
