#include "kondctl/protocol/hold/hold_machine.hpp"

#include "core/model/claim_writes.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// While the claim is held, three things run side by side:
// - `renewals_` schedules the renewals, and knows when the claim expires without one (lost_at()).
// - `watch_` shows a loss as soon as it happens.
// - `refresh_` GETs the claim when no watch runs, and when a response or a watch event leaves a doubt.
//
// The release uses only `release_`. It DELETEs the claim, which is called Operation::withdraw here too. Before that it
// may report an outcome: see on_report().

namespace konductor::kondctl {
namespace {

using nlohmann::json;

// ClaimMachine used lower ids, so its late responses are ignored here.
constexpr std::uint64_t first_id = std::uint64_t{1} << 32U;
// The pause between polls for a recorded outcome, while a watch that could be dead should show it.
constexpr Duration watched_poll_pause = std::chrono::milliseconds{500};
// After a failure kondctl waits this long for the operator to delete the claim, so that a retry finds the units free.
constexpr Duration deletion_timeout = std::chrono::seconds{3};

// Returns the timeout of an API request. It leaves time for retries within the TTL if the server does not respond.
Duration request_timeout_for(Duration limit, Duration ttl) {
  const auto shortest = std::min({limit, ttl / 3, Duration{std::chrono::seconds{1}}});
  return std::clamp<Duration>(ttl / 6, shortest, limit);
}

// Returns the settings with pauses that leave time for other attempts within the TTL.
MachineSettings with_short_pauses(MachineSettings settings, Duration ttl) {
  settings.retry_max = std::clamp<Duration>(ttl / 20, std::chrono::milliseconds{50}, settings.retry_max);
  settings.retry_first = std::min(settings.retry_first, settings.retry_max);
  return settings;
}

}  // namespace

HoldMachine::HoldMachine(HeldClaim held, const MachineSettings& settings, MonoTime now)
    : held_(std::move(held)),
      state_(with_short_pauses(settings, held_.grant.ttl), now),
      renewals_(held_.grant, state_.delay),
      watch_(settings, now) {
  state_.last_id += first_id;
  version_ = held_.grant.resource_version;
  if (held_.grant.watch != 0) watch_.adopt(held_.grant.watch, now);
  if (!held_.grant.is_used_up) return;
  stage_ = Stage::lost;
  is_over_ = true;
  watch_.drop();
  renewals_.slot().clear();
}

HoldStep HoldMachine::resume(const MachineEvent& event, Now now) {
  if (stage_ == Stage::finished) return {};
  state_.begin(now);
  on_event(event);
  if (stage_ == Stage::releasing && is_over_) finish({});
  while (const auto due = deadlines().due(now.mono)) on_due(*due);
  send_due();
  state_.step.wake_at =
      earlier(deadlines().next(), earlier(release_.slot.due(), earlier(renewals_.slot().due(), refresh_.due())));
  return std::exchange(state_.step, {});
}

void HoldMachine::release(MonoTime until, core::WorkResult result) {
  if (stage_ != Stage::holding) result = core::WorkResult::unknown;
  if (held_.kind->holders_report && result == core::WorkResult::succeeded) until = std::max(until, renewals_.lost_at());
  // The deletion of a revoked claim does not mean a success.
  const bool takes_outcome = held_.grant.takes_outcome && !is_revoked_;
  begin_release(until, core::outcome_to_report(*held_.kind, takes_outcome, result));
}

void HoldMachine::give_back(MonoTime until) {
  // An adopted grant is not reported as unused, because an earlier process of this holder may have worked under it.
  const bool reports_unused = held_.kind->reports_unused_grants && !held_.grant.adopted;
  if (!reports_unused) return release(until);
  begin_release(until, core::grant_unused);
}

void HoldMachine::begin_release(MonoTime until, const char* outcome) {
  if (stage_ == Stage::finished) return;
  if (outcome != nullptr) release_.outcome = outcome;
  if (stage_ == Stage::holding && held_.grant.outlasts_command) is_over_ = true;
  stage_ = Stage::releasing;
  renewals_.slot().clear();
  refresh_.clear();
  release_.until = until;
  if (release_.outcome.empty()) watch_.drop();
  const Operation report = version_.empty() ? Operation::refresh : Operation::report;
  release_.slot.plan(release_.outcome.empty() ? Operation::withdraw : report, MonoTime{});  // at once
  // This is the problem to report if no request of the release gets a response.
  release_.problem = renewals_.last_error() ? renewals_.last_error()->detail : "no answer in time";
}

// ---- events

void HoldMachine::on_event(const MachineEvent& event) {
  if (const auto* received = std::get_if<ResponseReceived>(&event)) return on_response(*received);
  if (const auto update = state_.on_watch_event(watch_, event)) on_update(*update);
}

void HoldMachine::on_response(const ResponseReceived& event) {
  const auto read = [&](Operation op) { return kube::parse_response(event.response, describe_operation(op)); };
  if (const auto renewal = renewals_.slot().take(event.id)) return on_renewal(read(Operation::renew), renewal->at);
  if (refresh_.take(event.id)) return on_refresh(read(Operation::refresh));
  const auto sent = release_.slot.take(event.id);
  if (!sent) return;
  if (sent->op == Operation::withdraw) return on_deleted(read(Operation::withdraw));
  on_report(sent->op, read(sent->op));
}

void HoldMachine::on_renewal(const Result<json>& response, MonoTime sent) {
  if (!response) {
    const Errc code = response.error().code;
    if (code == Errc::not_found)
      return lose_deleted(fmt::format("the claim {} is gone: somebody deleted it", kube::to_string(held_.claim)));
    // The claim may have been deleted and created again, with another UID.
    if (code == Errc::conflict || code == Errc::invalid) refresh_now();
    return renewals_.on_failure(response.error(), state_);
  }
  const auto seen = parse_claim_snapshot(*response, *held_.kind);
  if (!seen) return renewals_.on_failure(seen.error(), state_);
  if (!seen->is_granted(held_.grant.uid, held_.grant.token) || seen->claim.metadata.deleting) {
    renewals_.plan_after(sent, state_.delay);
    return observe(*seen);
  }
  version_ = seen->claim.metadata.resource_version;
  renewals_.on_success(seen->claim, sent, state_);
}

void HoldMachine::on_refresh(const Result<json>& response) {
  const MonoTime now = state_.now.mono;
  if (!response) {
    if (response.error().code == Errc::not_found)
      return lose_deleted(fmt::format("the claim {} is gone: somebody deleted it", kube::to_string(held_.claim)));
    // Do without the watch: renewals reveal a loss too, only later.
    if (!is_retryable(response.error().code)) return watch_.forbid();
    return watch_.set_poll_at(now + state_.delay.next(response.error()));
  }
  const auto seen = parse_claim_snapshot(*response, *held_.kind);
  if (!seen) return watch_.set_poll_at(now + state_.delay.next());
  observe(*seen);
  if (stage_ != Stage::holding) return;
  state_.watch(watch_, held_.kind->claim_resource(), held_.claim, seen->claim.metadata.resource_version);
}

/// Drives the report of the work's outcome: PATCH spec.outcome, and wait until the watch or a poll shows that the
/// operator has recorded it. Only then is the claim deleted, because until then it is the only record of the outcome.
void HoldMachine::on_report(Operation op, const Result<json>& response) {
  const auto seen = response ? parse_claim_snapshot(*response, *held_.kind) : std::unexpected(response.error());
  if (!seen && (is_retryable(seen.error().code) || seen.error().code == Errc::conflict))
    return retry_report(seen.error());
  if (!seen) return on_report_failed(seen.error());
  const core::Claim& claim = seen->claim;
  const MonoTime now = state_.now.mono;
  if (claim.metadata.uid != held_.grant.uid) return on_report_failed({Errc::not_found, "somebody deleted it"});
  if (claim.spec.outcome.empty()) {  // not written yet
    if (op == Operation::report) return on_report_failed({Errc::invalid, "the API server dropped spec.outcome"});
    if (!core::holds(claim.status.phase))
      return on_report_failed({Errc::invalid, "it is " + std::string(to_string(claim.status.phase))});
    version_ = claim.metadata.resource_version;
    return release_.slot.plan(Operation::report, now);
  }
  if (claim.spec.outcome == core::work_unknown) return withdraw();  // the operator has nothing to count
  if (!release_.is_reported) {
    // The outcome is on the claim. A new deadline begins, within which the operator should record the outcome.
    release_.is_reported = true;
    release_.until = now + (awaits_deletion() ? deletion_timeout : state_.settings.reply_timeout);
    state_.delay.reset();
  }
  release_.problem = "no operator has answered yet";
  // The operator records the outcome and then ends the claim. So a claim that still holds is not recorded yet.
  if (!claim.awaits_record()) return withdraw();
  release_.slot.plan(Operation::refresh, now + (watch_.is_running() ? watched_poll_pause : state_.delay.next()));
}

/// Returns whether the operator itself deletes the claim after the report.
bool HoldMachine::awaits_deletion() const {
  return held_.kind->host_takes_outcomes() && release_.outcome != core::grant_unused;
}

void HoldMachine::withdraw() {
  watch_.drop();
  release_.outcome.clear();
  release_.slot.plan(Operation::withdraw, state_.now.mono);
}

void HoldMachine::retry_report(const Error& error) {
  release_.problem = error.detail;
  // The retries can last for a whole TTL. The user is told, because killing kondctl meanwhile would lose the success.
  const bool is_at_risk = release_.outcome == core::work_succeeded && !release_.is_reported;
  if (is_at_risk && error.code != Errc::conflict && !release_.noted_delay) {
    release_.noted_delay = true;
    state_.note(fmt::format("the success is not stored yet; trying again for at most {}: {}",
                            time_left(state_.now.mono, release_.until), error.detail),
                Topic::retry);
  }
  // The outcome is lost when the claim expires, so the retry ignores Retry-After.
  release_.slot.plan(Operation::refresh, state_.now.mono + state_.delay.next());
}

/// Only a success must be recorded. After failed work, the next holder runs the work in any case.
void HoldMachine::on_report_failed(const Error& error) {
  if (awaits_deletion() && error.code == Errc::not_found) return finish({});
  if (release_.outcome == core::work_succeeded || release_.is_reported) return finish(error.detail);
  if (release_.outcome == core::grant_unused)
    state_.note(fmt::format("the claim {} counts as used, although no work has begun: {}", kube::to_string(held_.claim),
                            error.detail));
  withdraw();
}

void HoldMachine::on_deleted(const Result<json>& response) {
  if (response) return finish({});
  const Error& error = response.error();
  // The DELETE has our UID as its precondition. So a conflict means that our claim is gone, and another has its name.
  if (error.code == Errc::not_found || error.code == Errc::conflict) return finish({});
  if (!is_retryable(error.code)) return finish(error.detail);
  release_.problem = error.detail;
  state_.plan(release_.slot, {Operation::withdraw, error});
}

/// Only the end of the claim matters. It replaces the response to the report, if that has not arrived yet.
void HoldMachine::on_update_after_report(const WatchTracker::Update& update) {
  if (update.object) {
    const auto seen = parse_claim_snapshot(*update.object, *held_.kind);
    if (!seen || !core::is_terminal(seen->claim.status.phase)) return;
  }
  release_.slot.clear();
  if (!update.object) return on_report_failed({Errc::not_found, "somebody deleted it"});
  on_report(Operation::refresh, *update.object);
}

void HoldMachine::on_update(const WatchTracker::Update& update) {
  if (stage_ == Stage::releasing) return on_update_after_report(update);
  if (!update.object) return lose_deleted("somebody deleted the claim " + kube::to_string(held_.claim));
  const auto seen = parse_claim_snapshot(*update.object, *held_.kind);
  if (!seen) return;
  const core::Claim& claim = seen->claim;
  const bool shows_our_grant = core::holds(claim.status.phase) && claim.status.token == held_.grant.token;
  const bool is_our_claim = claim.metadata.uid == held_.grant.uid;
  // The watch may be behind the last renewal. If it does not show our grant, a GET finds out whether the grant is gone.
  if (is_our_claim && !shows_our_grant && !core::is_terminal(claim.status.phase)) return refresh_now();
  observe(*seen);
}

void HoldMachine::observe(const ClaimSnapshot& seen) {
  if (auto loss = loss_shown_by(seen, held_, state_.now.mono, renewals_.lost_at())) lose(std::move(*loss));
}

// ---- time

Deadlines<HoldMachine::Due> HoldMachine::deadlines() const {
  Deadlines<Due> all;
  if (stage_ == Stage::holding) all.add(renewals_.lost_at(), Due::expiry);
  if (stage_ == Stage::releasing) all.add(release_.until, Due::release_over);
  return all;
}

void HoldMachine::on_due(Due due) {
  if (due == Due::release_over) return finish(release_.problem);
  ClaimLoss loss{.why = fmt::format("no renewal was answered within the TTL of {}", kube::to_string(held_.grant.ttl)),
                 .stop_by = renewals_.lost_at()};
  if (const auto& error = renewal_error()) {
    loss.why += ": " + error->detail;
    loss.cause = error->cause;
    loss.names_renewal_error = true;
  }
  lose(std::move(loss));
}

// ---- what to send

void HoldMachine::send_due() {
  const Duration limit = state_.settings.request_timeout;
  const auto compose = [this](Operation op) { return compose_request(op); };
  if (stage_ == Stage::releasing)
    return state_.send_due(release_.slot, std::min(limit, release_.until - state_.now.mono), compose);
  if (stage_ != Stage::holding) return;
  if (!watch_.is_running() && watch_.is_allowed() && refresh_.is_idle())
    refresh_.plan(Operation::refresh, watch_.poll_at());
  state_.send_due_as_holder(renewals_.slot(), request_timeout_for(limit, held_.grant.ttl), compose);
  state_.send_due(refresh_, request_timeout_for(limit, held_.grant.ttl), compose);
}

kube::Request HoldMachine::compose_request(Operation op) {
  const kube::Resource claims = held_.kind->claim_resource();
  const std::string& uid = held_.grant.uid;
  if (op == Operation::withdraw) return kube::delete_object(claims, held_.claim, {uid, {}});
  if (op == Operation::refresh) return kube::get(claims, held_.claim);
  if (op == Operation::report) return core::report_outcome(*held_.kind, held_.claim, {uid, version_}, release_.outcome);
  return kube::merge_patch(claims, held_.claim, compose_renewal(uid, renewals_.next_renew_time(state_.now.server)));
}

std::string HoldMachine::describe_operation(Operation op) const {
  const std::string claim = to_string(held_.kind->claim_resource()) + " " + kube::to_string(held_.claim);
  if (op == Operation::withdraw) return "delete " + claim;
  if (op == Operation::refresh) return "get " + claim;
  if (op == Operation::report) return "patch " + claim;
  return "renew " + claim;
}

// ---- the end

void HoldMachine::lose(ClaimLoss loss) {
  if (stage_ != Stage::holding) return;
  stage_ = Stage::lost;
  is_over_ = loss.is_over;
  is_revoked_ = loss.is_planned;
  watch_.drop();
  renewals_.slot().clear();
  refresh_.clear();
  state_.step.loss = std::move(loss);
}

void HoldMachine::lose_deleted(std::string why) {
  lose({std::move(why), state_.now.mono, /*is_over=*/true, /*is_planned=*/false, {ErrorReason::claim_deleted}});
}

void HoldMachine::finish(const std::string& problem) {
  stage_ = Stage::finished;
  watch_.drop();
  release_.slot.clear();
  state_.step.finished = true;
  if (!problem.empty()) state_.step.problem = describe_failed_release(problem);
}

std::string HoldMachine::describe_failed_release(const std::string& problem) const {
  const std::string claim = kube::to_string(held_.claim);
  // In this case the outcome is recorded and the claim has ended, and only the DELETE has failed.
  if (release_.is_reported && release_.outcome.empty()) return {};  // the operator deletes claims that have ended
  if (release_.is_reported)
    return fmt::format("the outcome is not recorded yet ({}); the operator will record it from the claim {}", problem,
                       claim);
  if (release_.outcome == core::work_succeeded)
    return fmt::format(
        "the command has succeeded, but that could not be written on the claim {} ({}): the next "
        "holder may run the command again",
        claim, problem);
  const char* when = held_.of_pod ? "with its Pod or when its TTL is over" : "when its TTL is over";
  if (held_.grant.lifetime == core::ClaimLifetime::pod) when = "with its Pod";
  return fmt::format("the claim {} could not be released ({}): it ends {}. To release it now, run `{}`", claim, problem,
                     when, release_command(*held_.kind, held_.primitive, held_.claim));
}

}  // namespace konductor::kondctl
