#include "jobs/controller/workload_machine.hpp"

#include "core/model/participant.hpp"
#include "core/model/reasons.hpp"
#include "jobs/controller/failure.hpp"
#include "jobs/controller/workload_calls.hpp"
#include "jobs/workloads/trimming.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/text.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

// Watch events and responses update view_, and put the affected workloads into due_. work() calls reconcile() for each
// workload that is due, and returns the requests that outbox_ has collected.
namespace konductor::jobs {
namespace {

using kube::Now;

std::string user_settings_of(const KnownWorkload& known) {
  std::string settings;
  if (!known.workload) return settings;
  for (const auto* texts : {&known.workload->labels, &known.workload->annotations})
    for (const auto& [key, value] : *texts)
      if (key.starts_with(prefix) && !std::ranges::contains(output_annotations, key))
        settings += key + "=" + value + "\n";
  return fingerprint(settings);
}

bool is_idle(const KnownWorkload* known) {
  if (known == nullptr) return true;
  if (!known->claims.empty()) return false;
  return !known->workload || (known->workload->is_over() && !known->workload->must_suspend_again());
}

}  // namespace

WorkloadMachine::WorkloadMachine(std::vector<core::KindDeclaration> kinds, const MachineSettings& settings,
                                 std::span<const WorkloadType> types)
    : settings_(settings), view_(std::move(kinds), types) {}

void WorkloadMachine::lead(bool leading) {
  if (leading && !leading_)
    for (const auto& [key, known] : view_.workloads()) due_.add(key);
  if (!leading) pending_.lose_contact();
  leading_ = leading;
}

std::optional<kube::MonoTime> WorkloadMachine::wake_at() const {
  return leading_ && view_.workloads_synced() ? due_.next_time() : std::nullopt;
}

std::vector<Outgoing> WorkloadMachine::work(Now now, std::size_t max_workloads) {
  if (!leading_) forget_idle();
  if (leading_ && !watch_fails_ && view_.workloads_synced()) pending_.gain_contact(now.server);
  for (std::size_t count = 0; leading_ && view_.workloads_synced() && count < max_workloads; ++count) {
    const auto key = due_.take(now.mono);
    if (!key) break;
    reconcile(*key, now);
  }
  return outbox_.take_requests();
}

std::vector<BlockedWorkloads> WorkloadMachine::blocked_workloads() const {
  if (!leading_) return {};
  std::vector<WaitingWorkload> waiting;
  for (const auto& [key, known] : view_.workloads()) {
    if (!known.workload || !known.workload->is_waiting()) continue;
    waiting.push_back({&*known.workload, reporter_.obstacle(key), known.awaited_workloads});
    if (auto refusal = starts_.refusal(key)) waiting.back().refusal = std::move(refusal->message);
    // Leave out the message, which names the workload. So all workloads that lack a permission share one cause.
    if (const auto failed = step_errors_.find(key); failed != step_errors_.end())
      waiting.back().obstacle =
          obstacle_of(*known.workload, {core::PlanEvent{/*warning=*/true, failed->second.reason.reason, {}}});
  }
  return by_root_cause(waiting);
}

std::vector<PendingHolder> WorkloadMachine::pending_holders() const {
  return leading_ ? pending_.pending_holders() : std::vector<PendingHolder>{};
}

void WorkloadMachine::wake(const std::vector<std::string>& keys) {
  for (const auto& key : keys) due_.add(key);
}

/// A standby does not reconcile, but must still forget workloads that have ended. lead() queues all others again.
void WorkloadMachine::forget_idle() {
  while (const auto key = due_.take(kube::MonoTime::max()))
    if (!outbox_.is_busy(*key) && is_idle(view_.find(*key))) forget(*key);
}

void WorkloadMachine::reconcile(const std::string& key, Now now) {
  if (outbox_.is_busy(key)) return;  // the response queues the workload again
  const auto* known = view_.find(key);
  if (is_idle(known)) return forget(key);
  const bool may_ask = known->workload && !known->workload->is_over();
  if (!may_ask) claims_.leave_queue(key, *known);
  if (!may_ask || known->workload->suspended) pending_.forget(key);
  if (apply_back_off(key, *known, now)) return;
  // Only a claim shows the workload so far, so a GET must find out whether it exists. It has a claim, as it is not
  // idle.
  if (!known->workload && !known->is_gone) return fetch_workload(view_, outbox_, known->claims.front());
  if (may_ask && closing_.stop_if_closed(*known->workload, now)) return;
  const auto requirements = known->workload ? view_.requirements_of(*known->workload) : Requirements{};
  const auto unlisted = may_ask ? view_.unsynced(*known->workload, requirements.all) : WorkloadView::Unsynced{};
  if (unlisted.kind == nullptr) {
    take_step(key, *known, requirements, now);
    if (may_ask && !outbox_.is_busy(key)) closing_.count_timeout(*known->workload, requirements, now);
  } else if (unlisted.error && known->workload->suspended) {
    const core::PlanEvent reason{
        /*warning=*/false, core::waiting_reason,
        fmt::format("konductor {} cannot serve it: {}", known->workload->type->program(), *unlisted.error)};
    reporter_.publish(key, reason, now);
    reporter_.annotate(*known->workload, reason, now);
  }
  if (!outbox_.is_busy(key)) claims_.renew(*known, now);
}

/// Returns true if the workload must wait after a failed step, and then schedules the next attempt.
bool WorkloadMachine::apply_back_off(const std::string& key, const KnownWorkload& known, Now now) {
  auto& retry = outbox_.retry(key, Call::Lane::step);
  const auto failed = step_errors_.find(key);
  const bool is_refused = failed != step_errors_.end();
  // Users may have corrected what the server refused.
  if (is_refused && failed->second.user_settings != user_settings_of(known)) {
    step_errors_.erase(failed);
    retry = {};
    return false;
  }
  if (now.mono >= retry.not_before) return false;
  if (is_refused) claims_.stand_aside(key);
  if (is_refused && known.workload) reporter_.annotate(*known.workload, failed->second.reason, now);
  due_.add(key, retry.not_before);
  return true;
}

void WorkloadMachine::take_step(const std::string& key, const KnownWorkload& known, const Requirements& requirements,
                                Now now) {
  const Workload* workload = known.workload ? &*known.workload : nullptr;
  StepContext context = claims_.update(key, known, requirements, now);
  context.gates = known.gates;
  if (starts_.has_withdrawn(key)) {  // admission refuses its start, so it must not block other workloads
    claims_.stand_aside(key);
    claims_.renew(known, now);  // first, because the write that gives a claim back may be refused forever
    if (outbox_.is_busy(key)) return;
  }
  const Step wanted = next_step(workload, known.claims, requirements, context);
  const auto admitted = starts_.admit(key, known, requirements, wanted, now);
  if (!admitted) return;  // a dry run was sent, and its response queues the workload again
  const Step& step = *admitted;
  const auto reason = workload == nullptr ? std::nullopt : report(known, requirements, context, now);
  if (step.kind == Step::Kind::remove) {
    // Write the warning to the annotation first, so that it outlasts the denied claim.
    if (workload != nullptr && reason && reason->warning && reporter_.annotate(*workload, reason, now)) return;
    if (termination_.confirm_end(known, *step.claim, now)) claims_.release(*step.claim, step.outcome);
    return;
  }
  // No claim is being released, so the workload may get new Pods, and earlier lists of its Pods prove nothing.
  termination_.reset(key);
  if (workload == nullptr) return;
  switch (step.kind) {
    case Step::Kind::write_primitive:
    case Step::Kind::create_claim:
    case Step::Kind::confirm:
    case Step::Kind::defer:
    case Step::Kind::mark_overtaken:
    case Step::Kind::yield:
    case Step::Kind::set_priority: return claims_.take_step(step, *workload, requirements.options, now);
    case Step::Kind::start:
      pending_.note_start(key);
      return writer_.start(*workload, known.claims, requirements.options, now);
    case Step::Kind::suspend: return writer_.suspend(*workload);
    case Step::Kind::mark_spent:
    case Step::Kind::give_back:
      return writer_.mark_spent(*workload, *step.claim, /*is_given_back=*/step.kind == Step::Kind::give_back);
    case Step::Kind::fail:
    case Step::Kind::complete: return writer_.end(*workload, reason, /*has_failed=*/step.kind == Step::Kind::fail, now);
    case Step::Kind::none:
      if (step.requeue_after) due_.add(key, now.mono + *step.requeue_after);
      if (const auto timeout = pending_.check(*workload, known.claims, now))
        return writer_.fail_pending(*workload, *timeout, now);
      if (outbox_.is_busy(key)) return;
      // A waiting workload briefly has no reason between two reasons. Keep the last annotation meanwhile.
      if (reason || requirements.all.empty() || !workload->suspended) reporter_.annotate(*workload, reason, now);
      return;
    case Step::Kind::remove: return;
  }
}

/// Returns why the workload waits, or why it ends.
std::optional<core::PlanEvent> WorkloadMachine::report(const KnownWorkload& known, const Requirements& requirements,
                                                       const StepContext& context, Now now) {
  const Workload& workload = *known.workload;
  if (const auto deadline = deadline_of(workload, requirements); deadline && now.server < *deadline)
    due_.add(workload.key(), now.mono + (*deadline - now.server));
  for (const ManagedClaim& managed : known.claims) {
    if (managed.claim.status.participant_reason != core::surplus) continue;
    const auto warning = fmt::format("{} {}: {}", managed.kind->display_name(), managed.claim.spec.primitive.name,
                                     core::find_participant_warning(managed.claim).value_or(""));
    reporter_.publish(workload.key(), {/*warning=*/true, core::surplus, warning}, now);
  }
  if (const auto outage = starts_.outage(workload.key())) reporter_.publish(workload.key(), *outage, now);
  auto explanation = explain(workload, known.claims, requirements, context);
  auto refusal = starts_.refusal(workload.key());
  const bool is_timed_out = explanation.has_reason(wait_timed_out);
  // A refused start replaces the normal explanation, unless that explanation is a Warning or says that the work is done
  // already. If the wait has timed out, the Warning about the timeout quotes the refusal.
  const bool outranks_refusal =
      (explanation.is_warning() && !is_timed_out) || explanation.has_reason(core::done_already);
  if (!refusal || outranks_refusal) return reporter_.report(workload, requirements, std::move(explanation), now);
  step_errors_.erase(workload.key());
  reporter_.report_refusal(workload, *refusal, now);
  if (!is_timed_out) return refusal;
  explanation.event->message += ": " + refusal->message;
  reporter_.publish_failure(workload.key(), *explanation.event, now);
  return workload.type->can_be_failed() ? explanation.event : refusal;
}

void WorkloadMachine::forget(const std::string& key) {
  claims_.forget(key);
  termination_.forget(key);
  reporter_.forget(key);
  starts_.forget(key);
  pending_.forget(key);
  outbox_.forget(key);
  step_errors_.erase(key);
  view_.forget(key);
}

void WorkloadMachine::on_workload(const kube::ViewEvent& event, std::size_t type) {
  using Kind = kube::ViewEvent::Kind;
  if (type == 0 && event.kind == Kind::failed) {
    watch_fails_ = true;
    pending_.lose_contact();
  } else if (type == 0 && (event.kind == Kind::synced || event.kind == Kind::progress)) {
    watch_fails_ = false;
  }
  wake(view_.on_workload(event, type));
}

void WorkloadMachine::on_claim(std::size_t kind, const kube::ViewEvent& event) {
  wake(view_.on_claim(kind, event));
  if (event.kind != kube::ViewEvent::Kind::apply || view_.types().front().is_pod()) return;
  const auto& declared = view_.kinds()[kind];
  if (const auto type = unserved_type_of(*event.object, view_.types()); !type.empty())
    reporter_.log_warning(fmt::format(
        "{} {}/{} is for a {}, and that type is not turned on, so nobody releases it. Name the type in --workloads or "
        "--workload-types, or delete the claim when the workload has ended",
        declared.claim.singular, kube::text_at(*event.object, "metadata.namespace"),
        kube::text_at(*event.object, "metadata.name"), kube::one_line(type)));
  if (const auto claim = parse_stranded_claim(*event.object, declared)) {
    const std::string operation = fmt::format("watch {} {}", to_string(declared.claim_resource()), claim->metadata.key);
    reporter_.log_warning(claim_names_no_workload(operation).detail);
  }
}

void WorkloadMachine::on_response(std::uint64_t id, const Result<kube::Response>& response, Now now) {
  const auto call = outbox_.finish(id);
  if (!call) return;
  auto object = kube::parse_response(response, call->operation);
  if (call->lane == Call::Lane::event) {
    if (!object) reporter_.log_warning(object.error().detail);
    return;
  }
  const auto result = call->handle(std::move(object), now);
  if (!result) {
    on_failure(*call, result.error(), now);
  } else if (*result == CallResult::succeeded) {
    outbox_.retry(call->workload, call->lane) = {};
    if (call->lane == Call::Lane::step) step_errors_.erase(call->workload);
  }
  due_.add(call->workload);
}

void WorkloadMachine::on_failure(const Call& call, const Error& error, Now now) {
  auto& retry = outbox_.retry(call.workload, call.lane);
  // A conflict is normal: the watch will show the new state. Users hear of it only if it keeps happening.
  const bool is_conflict = error.code == Errc::conflict || error.code == Errc::already_exists;
  if (is_conflict) {
    retry.poll_later(settings_.retry_first, now.mono);
  } else {
    // An API server that is starting denies requests for a moment, so the first pauses are short.
    const bool is_denied = error.code == Errc::forbidden || error.code == Errc::unauthorized;
    retry.fail(is_denied ? Error{Errc::unavailable, {}} : error, {settings_.retry_first, settings_.retry_max},
               now.mono);
    // Admission that refuses the start often refuses every write of the workload. That has been reported already.
    if (is_refused_write(error) && starts_.has_withdrawn(call.workload)) return;
    reporter_.log_warning(error.detail);
  }
  // Users get an Event and an annotation about a permanent error at once, and about a transient error only if it lasts.
  const bool is_transient = is_conflict || is_retryable(error.code);
  if (is_transient && retry.failures < kube::many_failures) return;
  const bool is_wrong_text = call.has_user_text && error.code == Errc::invalid;
  const core::PlanEvent reason{/*warning=*/true, is_wrong_text ? invalid_request : request_failed, error.detail};
  reporter_.publish(call.workload, reason, now);
  const auto* known = view_.find(call.workload);
  if (call.lane == Call::Lane::step && known != nullptr)
    step_errors_[call.workload] = {reason, user_settings_of(*known)};
}

}  // namespace konductor::jobs
