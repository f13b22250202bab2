#include "jobs/controller/workload_machine.hpp"

#include "core/model/participant.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/controller/workload_calls.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::jobs {
namespace {

using kube::Now;

/// Returns what people have asked for on the Job, as one text.
std::string user_settings_of(const KnownJob& known) {
  std::string settings;
  if (!known.job) return settings;
  for (const auto* texts : {&known.job->labels, &known.job->annotations})
    for (const auto& [key, value] : *texts)
      if (key.starts_with(prefix) && std::ranges::count(written_by_program, key) == 0)
        settings += key + "=" + value + "\n";
  return fingerprint(settings);
}

/// Returns whether no write can follow from what is known of this Job.
bool is_idle(const KnownJob* known) {
  if (known == nullptr) return true;
  return known->claims.empty() && (!known->job || (known->job->is_over() && !known->job->must_be_held_again()));
}

}  // namespace

WorkloadMachine::WorkloadMachine(std::vector<core::KindDeclaration> kinds, const JobSettings& settings,
                                 std::span<const WorkloadType> types)
    : settings_(settings), view_(std::move(kinds), types) {}

void WorkloadMachine::lead(bool leading) {
  if (leading && !leading_)
    for (const auto& [key, known] : view_.jobs()) due_.add(key);
  leading_ = leading;
}

std::optional<kube::MonoTime> WorkloadMachine::wake_at() const {
  return leading_ && view_.knows_jobs() ? due_.next_time() : std::nullopt;
}

std::vector<Outgoing> WorkloadMachine::work(Now now, std::size_t max_jobs) {
  if (!leading_) forget_idle();
  for (std::size_t jobs = 0; leading_ && view_.knows_jobs() && jobs < max_jobs; ++jobs) {
    const auto key = due_.take(now.mono);
    if (!key) break;
    reconcile(*key, now);
  }
  return outbox_.take_requests();
}

std::vector<BlockedJobs> WorkloadMachine::blocked_jobs() const {
  if (!leading_) return {};
  std::vector<WaitingJob> waiting;
  for (const auto& [key, known] : view_.jobs()) {
    if (!known.job || !known.job->is_waiting()) continue;
    waiting.push_back({&*known.job, reporter_.obstacle(key), known.awaited_jobs});
    if (auto refusal = starts_.refusal(key)) waiting.back().refusal = std::move(refusal->message);
    // The server's words name the Job. Without them the Jobs of a namespace that lacks a right have one cause.
    if (const auto refusal = refusals_.find(key); refusal != refusals_.end())
      waiting.back().obstacle = obstacle_of(*known.job, {{true, refusal->second.reason.reason, {}}});
  }
  return by_root_cause(waiting);
}

void WorkloadMachine::wake(const std::vector<std::string>& keys) {
  for (const auto& key : keys) due_.add(key);
}

/// A standby reconciles nothing, and must not keep each Job that has ended. lead() makes all others due again.
void WorkloadMachine::forget_idle() {
  while (const auto key = due_.take(kube::MonoTime::max()))
    if (!outbox_.is_busy(*key) && is_idle(view_.find(*key))) forget(*key);
}

void WorkloadMachine::reconcile(const std::string& key, Now now) {
  if (outbox_.is_busy(key)) return;  // the answer wakes the Job again
  const auto* known = view_.find(key);
  if (is_idle(known)) return forget(key);
  const bool may_ask = known->job && !known->job->is_over();
  if (!may_ask) claims_.leave_queue(key, *known);
  if (backs_off(key, *known, now)) return;
  if (!known->job && !known->is_gone) return look_up_job(view_, outbox_, known->claims.front());
  const auto needs = known->job ? view_.requirements_of(*known->job) : Requirements{};
  const auto missing = may_ask ? view_.unlisted(*known->job, needs.all) : JobView::Unlisted{};
  if (missing.kind == nullptr) {
    take_step(key, *known, needs, now);
  } else if (!missing.trouble.empty() && known->job->suspended) {
    const core::PlanEvent reason{
        false, waiting_reason,
        fmt::format("konductor {} cannot serve it: {}", known->job->type->program(), missing.trouble)};
    reporter_.publish(key, reason, now);
    reporter_.annotate(*known->job, reason, now);
  }
  if (!outbox_.is_busy(key)) claims_.renew(*known, now);
}

/// Returns whether the Job has to wait after a failed step. Meanwhile its annotation says why the step was refused.
bool WorkloadMachine::backs_off(const std::string& key, const KnownJob& known, Now now) {
  auto& retry = outbox_.retry(key, Call::Lane::step);
  const auto refusal = refusals_.find(key);
  const bool is_refused = refusal != refusals_.end();
  // People may have corrected what the server refused.
  if (is_refused && refusal->second.user_settings != user_settings_of(known)) {
    refusals_.erase(refusal);
    retry = {};
    return false;
  }
  if (now.mono >= retry.not_before) return false;
  if (is_refused && known.job) reporter_.annotate(*known.job, refusal->second.reason, now);
  due_.add(key, retry.not_before);
  return true;
}

void WorkloadMachine::take_step(const std::string& key, const KnownJob& known, const Requirements& needs, Now now) {
  const Workload* job = known.job ? &*known.job : nullptr;
  const auto situation = claims_.update(key, known, needs, now);
  if (starts_.has_withdrawn(key)) {
    claims_.stand_aside(key);
    claims_.renew(known, now);  // first, because the step that gives a claim back may be refused for ever
    if (outbox_.is_busy(key)) return;
  }
  const auto admitted = starts_.admit(key, known, needs, next_step(job, known.claims, needs, situation), now);
  if (!admitted) return;
  const Step& step = *admitted;
  const auto reason = job == nullptr ? core::PlanEvent{} : report(known, needs, situation, now);
  if (step.kind == Step::Kind::remove) {
    // The reason of a refused claim must outlast it.
    if (job != nullptr && reason.warning && reporter_.annotate(*job, reason, now)) return;
    if (termination_.confirm_end(known, *step.claim, now)) claims_.release(*step.claim, step.outcome);
    return;
  }
  termination_.reset(key);
  if (job == nullptr) return;
  switch (step.kind) {
    case Step::Kind::make:
    case Step::Kind::ask:
    case Step::Kind::confirm:
    case Step::Kind::defer:
    case Step::Kind::overtake:
    case Step::Kind::yield:
    case Step::Kind::reorder: return claims_.take_step(step, *job, needs.options, now);
    case Step::Kind::start: return workloads_.start(*job, known.claims, needs.options, now);
    case Step::Kind::hold: return workloads_.hold(*job);
    case Step::Kind::spend:
    case Step::Kind::give_back: return workloads_.spend(*job, *step.claim, step.kind == Step::Kind::give_back);
    case Step::Kind::fail:
    case Step::Kind::complete: return workloads_.end(*job, reason, step.kind == Step::Kind::fail, now);
    case Step::Kind::rest:
      if (step.rest_for) due_.add(key, now.mono + *step.rest_for);
      // Between two reasons a Job has none for a moment. The last one stays meanwhile.
      if (!reason.reason.empty() || needs.all.empty() || !job->suspended) reporter_.annotate(*job, reason, now);
      return;
    case Step::Kind::remove: return;
  }
}

/// Returns why the Job waits, or why it ends.
core::PlanEvent WorkloadMachine::report(const KnownJob& known, const Requirements& needs, const Situation& situation,
                                        Now now) {
  const Workload& job = *known.job;
  if (const auto deadline = deadline_of(job, needs); deadline && now.server < *deadline)
    due_.add(job.key(), now.mono + (*deadline - now.server));
  for (const KeptClaim& kept : known.claims) {
    if (kept.claim.status.participant_reason != core::surplus) continue;
    const auto warning = fmt::format("{} {}: {}", kept.kind->display_name(), kept.claim.spec.primitive.name,
                                     core::participant_warning(kept.claim));
    reporter_.publish(job.key(), {true, core::surplus, warning}, now);
  }
  if (const auto outage = starts_.outage(job.key())) reporter_.publish(job.key(), *outage, now);
  auto explanation = explain(job, known.claims, needs, situation);
  const auto refusal = starts_.refusal(job.key());
  const bool is_late = explanation.event.reason == wait_timed_out;
  if (!refusal || (explanation.event.warning && !is_late) || explanation.event.reason == core::done_already)
    return reporter_.report(job, needs, std::move(explanation), now);
  refusals_.erase(job.key());
  reporter_.report_refusal(job, *refusal, now);
  if (!is_late) return *refusal;
  explanation.event.message += ": " + refusal->message;
  reporter_.publish(job.key(), explanation.event, now);
  return job.type->can_be_failed() ? explanation.event : *refusal;
}

void WorkloadMachine::forget(const std::string& key) {
  claims_.forget(key);
  termination_.forget(key);
  reporter_.forget(key);
  starts_.forget(key);
  outbox_.forget(key);
  refusals_.erase(key);
  view_.forget(key);
}

void WorkloadMachine::on_claim(std::size_t kind, const kube::ViewEvent& event) {
  wake(view_.on_claim(kind, event));
  if (event.kind != kube::ViewEvent::Kind::apply || view_.types().front().is_pod()) return;
  const auto& declared = view_.kinds()[kind];
  if (const auto type = unserved_type_of(*event.object, view_.types()); !type.empty()) {
    reporter_.log_warning(fmt::format(
        "{} {}/{} is for a {}, and that type is not turned on, so nobody releases it. Name the type in --workloads or "
        "--workload-types, or delete the claim when the workload has ended",
        declared.claim.singular, kube::text_at(*event.object, "metadata.namespace"),
        kube::text_at(*event.object, "metadata.name"), kube::one_line(type)));
  }
  if (const auto claim = parse_stranded_claim(*event.object, declared)) {
    const std::string doing = "watch " + to_string(declared.claim_resource()) + " " + claim->metadata.key;
    reporter_.log_warning(claim_names_no_job(doing).detail);
  }
}

void WorkloadMachine::on_response(std::uint64_t id, const Result<kube::Response>& answer, Now now) {
  const auto call = outbox_.finish(id);
  if (!call) return;
  auto object = kube::parse_response(answer, call->doing);
  if (call->lane == Call::Lane::event) {
    if (!object) reporter_.log_warning(object.error().detail);
    return;
  }
  const auto answered = call->take(std::move(object), now);
  if (!answered) {
    on_failure(*call, answered.error(), now);
  } else if (*answered == Answered::succeeded) {
    outbox_.retry(call->job, call->lane) = {};
    if (call->lane == Call::Lane::step) refusals_.erase(call->job);
  }
  due_.add(call->job);
}

void WorkloadMachine::on_failure(const Call& call, const Error& error, Now now) {
  auto& retry = outbox_.retry(call.job, call.lane);
  // The object has changed, and the watch will show how. Normally nobody needs to hear of that.
  const bool is_old = error.code == Errc::conflict || error.code == Errc::already_exists;
  if (is_old) {
    retry.poll_later(settings_.retry_first, now.mono);
  } else {
    // An API server that is starting denies requests for a moment, so the first pauses are short.
    const bool may_pass = error.code == Errc::forbidden || error.code == Errc::unauthorized;
    retry.fail(may_pass ? Error{Errc::unavailable, {}} : error, {settings_.retry_first, settings_.retry_max}, now.mono);
    // Admission that refuses the start often refuses each write of the Job. People have been told of it.
    if (is_refused_write(error) && starts_.has_withdrawn(call.job)) return;
    reporter_.log_warning(error.detail);
  }
  const bool helps_to_wait = is_old || is_retryable(error.code);
  if (helps_to_wait && retry.failures < kube::many_failures) return;
  const bool is_wrong_text = call.has_user_text && error.code == Errc::invalid;
  const core::PlanEvent reason{true, is_wrong_text ? invalid_request : request_failed, error.detail};
  reporter_.publish(call.job, reason, now);
  const auto* known = view_.find(call.job);
  if (call.lane == Call::Lane::step && known != nullptr) refusals_[call.job] = {reason, user_settings_of(*known)};
}

}  // namespace konductor::jobs
