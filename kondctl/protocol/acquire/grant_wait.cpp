#include "kondctl/protocol/acquire/grant_wait.hpp"

#include "core/model/confirmation.hpp"
#include "core/model/upkeep.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_terms.hpp"
#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/protocol/create/holder_note.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>

// The file has three parts: the handlers of events, observe() with the functions that act on each state of the claim,
// and the code that sends API requests and prints progress. `return {}` in a handler means that the claim still waits.
//
// `sent` is always the send time of a request.

namespace konductor::kondctl {

using core::Phase;
using nlohmann::json;

constexpr auto recheck_interval = std::chrono::seconds{30};  // for a primitive that is not ready

GrantWait::GrantWait(ClaimContext& context)
    : context_(context),
      watch_(context.settings, context.started),
      conflict_delay_(context.delay),
      progress_(context.settings, context.started) {}

GrantWait::Next GrantWait::begin(const OwnClaim& claim, MonoTime sent) {
  using Origin = OwnClaim::Origin;
  claim_ = {};
  is_refused_ = false;
  claim_.view = claim.view;
  claim_.created_after = claim.origin == Origin::created ? sent : context_.started;
  if (claim.origin == Origin::created) claim_.not_granted_at = sent;
  if (claim.origin == Origin::adopted) {
    claim_.adopted = true;
    claim_.found_holding = core::holds(view().claim.status.phase);
    claim_.replace_when_over = view().claim.status.phase == Phase::revoking;
  }
  context_.step.claim = view().claim.metadata.uid;
  closing_.begin(context_);
  watch_.set_poll_at(context_.now.mono);
  // A waiting claim expires without renewals if it has no Pod, or if it reserves.
  const bool can_expire = !context_.request.pod || context_.request.intent == core::Intent::reserve;
  // If an adopted claim needs a renewal, it gets one at once, because the earlier process has stopped renewing it.
  if (can_expire || (has_other_note() && !claim_.found_holding))
    renewal_.plan(Operation::renew, claim_.adopted ? context_.now.mono : sent + renewal_pause());
  if (context_.request.intent == core::Intent::acquire) confirm();
  if (!view().claim.metadata.resource_version.empty()) watch();
  return observe(claim.view, sent);
}

// `claim_` stays, because ClaimMachine still reads view(). begin() resets it.
void GrantWait::end() {
  watch_.drop();
  slot_.clear();
  renewal_.clear();
  position_.clear();
  closing_.clear();
  holders_ = {};
  progress_.clear();
}

void GrantWait::confirm() {
  claim_.is_confirmed = true;
  if (!claim_.must_confirm()) return;
  renewal_.plan(Operation::renew, context_.now.mono);
  closing_.prepare(context_);
}

Duration GrantWait::renewal_pause() const {
  if (context_.request.intent == core::Intent::reserve) return std::min(ttl(), core::reservation_ttl) / 3;
  return ttl() / 3;
}

// ---- events

GrantWait::Next GrantWait::resume(const MachineEvent& event) {
  const auto* received = std::get_if<ResponseReceived>(&event);
  if (received != nullptr) holders_.on_response(*received, context_, view().claim);
  if (is_refused_) return on_refusal();
  if (received != nullptr) return on_response(*received);
  const auto update = context_.on_watch_event(watch_, event);
  if (!update) return {};
  if (!update->object) return view().claim.awaits_record() ? Next{Recreate{}} : claim_was_deleted(context_.request);
  context_.delay.reset();
  const auto seen = parse_claim_snapshot(*update->object, *context_.request.kind);
  return seen ? observe(*seen, std::nullopt) : Next{};
}

GrantWait::Next GrantWait::on_response(const ResponseReceived& event) {
  if (position_.on_response(event, context_, view().claim.metadata.uid)) return {};
  if (closing_.on_response(event, context_)) return on_closing_read();
  if (const auto renewal = renewal_.take(event.id))
    return on_waiting_renewal(context_.read(event, Operation::renew), renewal->at);
  const auto sent = slot_.take(event.id);
  if (!sent) return {};
  const Result<json> response = context_.read(event, sent->op);
  if (sent->op == Operation::refresh) return on_refresh(response, sent->at);
  if (sent->op == Operation::renew) return on_grant_renewal(response, sent->at);
  context_.on_recheck(response);
  return {};
}

GrantWait::Next GrantWait::on_refresh(const Result<json>& response, MonoTime sent) {
  if (!response) {
    if (response.error().code == Errc::not_found) return on_gone();
    return retry(Operation::refresh, response.error());
  }
  const auto view = parse_claim_snapshot(*response, *context_.request.kind);
  if (!view) return GiveUp{failure(view.error())};
  watch_.plan_poll(context_.now.mono);
  Next next = observe(*view, sent);
  if (std::holds_alternative<std::monostate>(next)) watch();
  return next;
}

/// Handles the renewal that accept_grant() sends to refresh the TTL of a granted claim.
GrantWait::Next GrantWait::on_grant_renewal(const Result<json>& response, MonoTime sent) {
  if (!response) {
    const Error& error = response.error();
    if (error.code == Errc::not_found) return claim_was_deleted(context_.request);
    if (error.code == Errc::conflict) {
      slot_.plan(Operation::refresh, context_.now.mono + conflict_delay_.next());
      return {};
    }
    if (error.code != Errc::invalid) return retry(Operation::renew, error);
    // The claim may have been created again under the same name, which a GET will show. If it is still the same claim,
    // the API server refuses to renew it.
    claim_.not_renewable = error;
    slot_.plan(Operation::refresh, context_.now.mono);
    return {};
  }
  const auto view = parse_claim_snapshot(*response, *context_.request.kind);
  if (!view) return GiveUp{failure(view.error())};
  const core::Claim& before = claim_.view.claim;
  if (!view->is_granted(before.metadata.uid, before.status.token)) return observe(*view, std::nullopt);
  claim_.view = *view;
  return on_renewed_grant(sent);
}

/// Handles a periodic renewal, which keeps a waiting claim from expiring.
GrantWait::Next GrantWait::on_waiting_renewal(const Result<json>& response, MonoTime sent) {
  const Duration pause = renewal_pause();
  if (response) {
    renewal_.plan(Operation::renew, sent + pause);
    const auto view = parse_claim_snapshot(*response, *context_.request.kind);
    if (!view) return {};
    // This renewal was sent before confirm(), so the next renewal must remove the intent.
    if (claim_.must_confirm() && view->claim.spec.intent != core::Intent::acquire)
      renewal_.plan(Operation::renew, context_.now.mono + conflict_delay_.next());
    const bool granted =
        view->claim.status.phase == Phase::granted && view->claim.metadata.uid == claim_.view.claim.metadata.uid;
    if (!granted) return observe(*view, sent);
    claim_.view = *view;
    return on_renewed_grant(sent);
  }
  const Error& error = response.error();
  if (error.code == Errc::not_found) return on_gone();
  if (error.code == Errc::conflict || error.code == Errc::invalid) {
    // Another claim may have the name by now. Without the watch, send_due() sends a GET, which shows that.
    watch_.set_poll_at(context_.now.mono);
    watch_.drop();
    renewal_.plan(Operation::renew, context_.now.mono + pause);
  } else if (is_retryable(error.code)) {
    context_.plan(renewal_, {Operation::renew, error});
  } else if (claim_.must_confirm()) {
    return GiveUp{failure(error)};
  } else if (!noted_no_renewal_) {
    noted_no_renewal_ = true;
    context_.note(
        fmt::format("the waiting claim cannot be renewed, and expires when its TTL is over: {}", error.detail),
        Topic::setup);
  }
  return {};
}

// ---- what becomes of the claim

/// Handles a new state of the claim. `sent` is the send time of the API request that returned it; absent for a watch.
GrantWait::Next GrantWait::observe(const ClaimSnapshot& view, std::optional<MonoTime> sent) {
  const core::Claim& claim = view.claim;
  const ClaimRequest& request = context_.request;
  if (claim.metadata.uid != claim_.view.claim.metadata.uid) return claim_was_deleted(request);
  // Skip a response that is older than what the watch has shown: it would hide a reservation, which the watch does not
  // repeat. Without a watch nothing is skipped, because the cluster may have moved to an etcd with lower versions.
  const bool is_older_than_watch = watch_.is_running() && claim.metadata.rv < claim_.view.claim.metadata.rv;
  if (request.intent == core::Intent::reserve && is_older_than_watch) return {};
  // For a closed primitive, `position_` says when it opens. That time may have changed together with the reason.
  if (request.kind->closes && claim.status.reason != claim_.view.claim.status.reason) position_.clear();
  // The operator decides again, so what the primitive's status said earlier is out of date.
  if (claim_.view.is_undecidable() && !view.is_undecidable()) context_.not_ready.clear();
  claim_.update(view);
  if (core::is_terminal(claim.status.phase)) {
    // Finished means that the operator has recorded the outcome of earlier work under this claim.
    if (claim_.replace_when_over || claim.status.phase == Phase::finished) return Recreate{};
    if (auto next = reconsider_denial()) return std::move(*next);
    const bool expired_in_queue =
        request.wait && claim.status.phase == Phase::expired && claim.status.reason == core::ttl_expired;
    return expired_in_queue ? on_expiry() : on_refusal();
  }
  // A revoked claim with the lifetime Pod holds until its Pod has ended. This process runs in a restarted container of
  // that Pod, so a wait for the end of the claim would never finish.
  const bool holds_until_pod_ends = claim_.adopted && claim.status.phase == Phase::revoking && lasts_with_pod();
  if (claim.status.phase == Phase::granted || holds_until_pod_ends) return accept_grant();
  if (claim.metadata.deleting) return claim_was_deleted(request);
  if (claim.status.phase == Phase::revoking) return on_revocation();
  return claim.status.phase == Phase::pending ? on_pending(sent) : Next{};
}

GrantWait::Next GrantWait::on_pending(std::optional<MonoTime> sent) {
  const ClaimSnapshot& view = claim_.view;
  const core::Claim& claim = view.claim;
  const ClaimRequest& request = context_.request;
  if (sent) claim_.not_granted_at = sent;
  // The claim requests more than the primitive can ever grant with its present spec, so waiting does not help.
  if (claim.status.reason == core::exceeds_limit)
    return GiveUp{{ExitCode::refused, fmt::format("{} can't grant this: {}; {}", subject_of(request),
                                                  explain_wait(context_, view), over_limit_advice(*request.kind))}};
  // The claim has lost its reservation. It would now consume its units even if the command's other claims fail.
  const bool wants_grant = claim_.is_confirmed || claim.spec.intent == core::Intent::acquire;
  if (request.intent == core::Intent::reserve && wants_grant && view.has_status && !claim.status.is_reserved)
    return Recreate{};
  if (!request.wait || !view.has_status || claim.stands_by()) return {};
  // Open a spare connection now: at a timeout, little time is left to withdraw the claim.
  context_.step.prepare = true;
  // Orphans, the claims of dead processes, may block this claim. If the operator may not have decided on the claim yet,
  // report_progress() deletes the orphans later.
  if (!view.may_be_undecided() && !claim.status.reason.ends_with(core::not_found_suffix)) delete_orphans();
  // Look up the holders for each new reason, but not again for a claim that only moves up in the queue.
  if (!holders_.has_begun_for(claim) && (!noted_holders_ || !core::is_only_queued(claim))) {
    noted_holders_ = false;
    holders_.start(context_, claim);
  }
  // The queue of a primitive in another namespace has claims that this user may not list.
  if (context_.settings.describe_position && !request.crosses_namespaces()) position_.start(context_.now.mono);
  return {};
}

/// Retries a denial that orphans may have caused: claims of this container before its restart. Empty if it is final.
std::optional<GrantWait::Next> GrantWait::reconsider_denial() {
  const core::Claim& claim = view().claim;
  if (claim.status.phase != Phase::denied || core::is_superseded(claim) ||
      core::is_done_already(claim, *context_.request.kind))
    return std::nullopt;
  const Orphans orphans = delete_orphans();
  if (orphans == Orphans::none) return std::nullopt;
  if (orphans == Orphans::deleted) return Next{Recreate{}};
  slot_.plan(Operation::refresh, context_.now.mono + conflict_delay_.next());  // the search still runs: look again
  return Next{};
}

Orphans GrantWait::delete_orphans() {
  const ClaimRequest& request = context_.request;
  return request.mark.socket.empty() ? Orphans::none : context_.settings.delete_orphans(request, claim_.created_after);
}

/// The claim has expired before this process could use it, so the process requests a new claim.
GrantWait::Next GrantWait::on_expiry() {
  const ClaimRequest& request = context_.request;
  const core::Claim& claim = view().claim;
  if (request.confirms_grant && claim.status.token != 0 && ttl() > core::confirm_within) {
    context_.note(fmt::format("{} was granted, but kondctl could not confirm that within {}, so the grant has "
                              "expired; asking again",
                              subject_of(request), kube::to_string(core::confirm_within)),
                  Topic::retry);
    return Recreate{};
  }
  std::string how;
  if (request.crosses_namespaces()) {  // kondctl has not read the primitive, so ttl() is only an assumption
    how = "the claim expired" + view().because();
  } else {
    how = fmt::format("the claim was not renewed within its TTL of {}", kube::to_string(ttl()));
  }
  context_.note(fmt::format("{}, and it lost its place; asking again for {}", how, subject_of(request)), Topic::retry);
  // This has an effect only for a primitive in another namespace: the next claim is then renewed more often.
  context_.assume_shorter_ttl();
  return Recreate{};
}

/// The claim has ended without a grant. If others hold what it asks for, first looks up who they are.
GrantWait::Next GrantWait::on_refusal() {
  const core::Claim& claim = view().claim;
  const ClaimRequest& request = context_.request;
  is_refused_ = true;
  if (!request.wait && claim.status.reason == core::not_now) {
    if (!holders_.has_begun_for(claim)) holders_.start(context_, claim);
    if (holders_.is_pending(context_.now.mono)) return {};
  }
  ClaimOutcome outcome = outcome_of_refusal(request, view(), who_holds(context_));
  outcome.retry_after_s = claim.status.retry_after_s;
  // GiveUp deletes the claim. A plain outcome leaves the claim, so that `status` can show why it was denied.
  if (!request.wait && !request.keeps_denied_claim) return GiveUp{std::move(outcome)};
  return outcome;
}

/// The claim was revoked before this process could use it. It is deleted at once, so that the next holder need not wait
/// for the TTL. An adopted claim is left to end by itself, because the earlier process may still use it.
GrantWait::Next GrantWait::on_revocation() {
  if (claim_.replace_when_over) return {};
  const std::string message =
      fmt::format("{} was granted, but the holder is already asked to leave", subject_of(context_.request));
  // A superseded claim was revoked in favour of a newer claim, so the process does not request another.
  if (core::is_superseded(view().claim)) return GiveUp{{ExitCode::refused, message + view().because()}};
  if (!context_.request.wait) return GiveUp{{ExitCode::refused, message}};
  context_.note(message + "; asking again", Topic::retry);
  if (!claim_.adopted) return Recreate{};
  claim_.replace_when_over = true;
  return {};
}

/// The claim is not found. The operator deletes consumed grants, so this process may have missed its grant.
GrantWait::Next GrantWait::on_gone() {
  const ClaimRequest& request = context_.request;
  if (view().claim.awaits_record()) return Recreate{};  // the operator has counted the failure of an earlier process
  if (request.counts_once)
    return GiveUp{{ExitCode::unreachable, "the claim was gone before kondctl saw the operator's answer"}};
  if (!request.kind->consumes() || !request.wait) return claim_was_deleted(request);
  context_.note("the claim is gone; asking again for " + subject_of(request), Topic::retry);
  return Recreate{};
}

/// Accepts a grant that is consumed, not held. It expires after use_within: otherwise, after an outage, all the delayed
/// work would start at once.
GrantWait::Next GrantWait::consume_grant() {
  const ClaimRequest& request = context_.request;
  if (request.starts_work && core::is_grant_expired(view().claim, *request.kind, claim_.operator_time(context_.now))) {
    const std::string message = fmt::format("the grant of {} has expired, because it is older than {}",
                                            subject_of(request), kube::to_string(Duration{request.kind->use_within}));
    if (!request.wait) return GiveUp{{ExitCode::not_available, message}};
    context_.note(message + "; asking again", Topic::retry);
    return Recreate{};
  }
  if (auto next = await_closing_time()) return std::move(*next);
  // A consumed grant cannot be lost, so it gets the longest TTL. Only `start_by` limits when the work may begin.
  ClaimOutcome outcome = granted_until(context_.now.mono + core::max_ttl);
  outcome.grant->ttl = core::max_ttl;
  outcome.grant->is_used_up = true;
  outcome.grant->remainder = view().claim.status.remainder;
  outcome.grant->schedule = view().claim.status.schedule;
  outcome.grant->closes_at = closing_.closes_at();
  const kube::WallTime start_by{Duration{view().claim.status.granted_time + request.kind->use_within}};
  outcome.grant->start_by = context_.now.mono + (start_by - claim_.operator_time(context_.now));
  return outcome;
}

/// Returns nothing if the grant can be reported now.
std::optional<GrantWait::Next> GrantWait::await_closing_time() {
  using State = ClosingLookup::State;
  const State state = closing_.on_grant(context_);
  if (state == State::pending) return Next{};
  if (state == State::changed) return Next{Recreate{}};  // the next claim shows what applies now
  const auto& error = closing_.error();
  if (!error) return std::nullopt;
  if (context_.settings.closing_use == ClosingUse::stops)
    return Next{GiveUp{cannot_stop_at_closing(context_.request, *error)}};
  context_.note("warning: " + explain_unknown_closing(context_.request, *error), Topic::setup);
  return std::nullopt;
}

GrantWait::Next GrantWait::on_closing_read() {
  // The user must not learn of a missing permission only after hours of waiting.
  if (const auto& error = closing_.error(); error && context_.settings.closing_use == ClosingUse::stops)
    return GiveUp{cannot_stop_at_closing(context_.request, *error)};
  return view().claim.status.phase == Phase::granted ? accept_grant() : Next{};
}

/// An earlier process has written spec.outcome on this claim. Replaces the claim once the operator has recorded that.
GrantWait::Next GrantWait::await_recorded_outcome() {
  claim_.replace_when_over = true;
  return {};
}

/// The claim is granted, but we do not know since when. So its TTL counts from the last request that showed no grant.
/// If that is unknown or long ago, the claim is renewed first: kondctl never reports a grant that may expire soon.
GrantWait::Next GrantWait::accept_grant() {
  const MonoTime now = context_.now.mono;
  if (view().claim.awaits_record()) return await_recorded_outcome();
  if (context_.request.kind->consumes()) return consume_grant();
  if (slot_.is_for(Operation::renew)) return {};  // on_grant_renewal() will continue
  if (claim_.found_holding && state_of_script() == ScriptState::unrelated)
    return used_by_other_script(context_.request, view());
  const bool must_annotate = has_other_note() || replaces_script();
  if (lasts_with_pod() && !must_annotate) return granted_until(now + ttl());
  // A claim can promise that its holder renews a late grant before using it. This applies even without
  // request.confirms_grant, because another process of this holder may have made the promise.
  const bool must_renew = core::needs_confirmation(view().claim) || must_annotate;
  const bool is_recent = claim_.not_granted_at && now - *claim_.not_granted_at <= ttl() / 3;
  if (!must_renew && is_recent) return granted_until(*claim_.not_granted_at + ttl());
  if (claim_.not_renewable) return GiveUp{failure(*claim_.not_renewable)};
  slot_.plan(Operation::renew, now);
  return {};
}

/// A renewal sent at `sent` has returned the grant. If that took over half a TTL, too little is left to start work, so
/// the claim is renewed again. If that is slow too, the machine gives up, and frees the claim for others.
GrantWait::Next GrantWait::on_renewed_grant(MonoTime sent) {
  const MonoTime now = context_.now.mono;
  if (view().claim.awaits_record()) return await_recorded_outcome();
  if (context_.request.kind->consumes()) return consume_grant();
  // This renewal was meant for the waiting claim. It may have arrived before the grant, if a proxy has repeated it.
  if (core::needs_confirmation(view().claim)) return accept_grant();
  if (now - sent <= ttl() / 2) return granted_until(sent + ttl());
  const std::string slow = fmt::format("the API server answers too slowly for a TTL of {}", kube::to_string(ttl()));
  if (first_slow_renewal_at_ && sent >= *first_slow_renewal_at_)
    return GiveUp{{ExitCode::unreachable, fmt::format("{}; use a longer --ttl", slow)}};
  if (!first_slow_renewal_at_) {
    first_slow_renewal_at_ = now;
    context_.note(fmt::format("{}: {} was granted, but the claim may have expired already; asking again", slow,
                              subject_of(context_.request)),
                  Topic::retry);
  }
  slot_.plan(Operation::renew, now);
  return {};
}

ClaimOutcome GrantWait::granted_until(MonoTime lost_at) const {
  const core::Claim& claim = view().claim;
  ClaimOutcome outcome{ExitCode::done, {}, ClaimOutcome::Grant{}};
  outcome.grant = {.uid = claim.metadata.uid,
                   .token = claim.status.token,
                   .units = claim.spec.units,
                   .ttl = ttl(),
                   .lifetime = lasts_with_pod() ? core::ClaimLifetime::pod : core::ClaimLifetime::ttl,
                   .lost_at = lost_at,
                   .adopted = claim_.adopted,
                   .watch = watch_.id(),
                   .given = claim.status.given,
                   .outlasts_command = claim_.found_holding && outlasts_command(view(), context_.request),
                   .takes_outcome = claim.status.takes_outcome,
                   .resource_version = claim.metadata.resource_version};
  return outcome;
}

GrantWait::Next GrantWait::retry(Operation op, const Error& error) {
  if (!is_retryable(error.code)) return GiveUp{failure(error)};
  context_.retry(slot_, op, error);
  return {};
}

/// Returns whether the claim is adopted, and the next renewal must replace its note with the note of this command.
bool GrantWait::has_other_note() const {
  return claim_.adopted && !context_.request.note.empty() && view().note != context_.request.note;
}

/// A claim that names no script is shared by all scripts, as if each were the caller.
ScriptState GrantWait::state_of_script() const {
  const auto& look_up = context_.settings.state_of_script;
  return claim_.adopted && look_up && !view().script.empty() ? look_up(view().script) : ScriptState::ancestor;
}

/// Returns whether the adopted claim names a script that does not work under it, and must name the caller instead.
bool GrantWait::replaces_script() const {
  return !context_.request.script.empty() && state_of_script() != ScriptState::ancestor;
}

Duration GrantWait::ttl() const {
  core::Claim claim = view().claim;
  // If the claim has no spec.ttl, the TTL of this command stands in. The TTL in the status of a grant overrides both.
  if (claim.spec.ttl == 0 && context_.request.ttl) claim.spec.ttl = context_.request.ttl->count();
  return core::effective_ttl(claim, context_.primitive->ttl, context_.settings.default_ttl);
}

bool GrantWait::lasts_with_pod() const {
  return view().claim.status.granted_lifetime == core::ClaimLifetime::pod;
}

// ---- what to send

std::optional<MonoTime> GrantWait::recheck_at(MonoTime first) const {
  if (context_.request.crosses_namespaces() || slot_.in_flight()) return std::nullopt;
  if (view().has_status && !view().may_be_undecided()) return std::nullopt;  // the operator has decided
  const bool rechecks_only_once = !view().has_status || !context_.request.wait;
  if (rechecks_only_once) return rechecked_at_ ? std::nullopt : std::optional(first);
  // Keep polling a primitive that is not ready: a claim far back in the queue does not change when it becomes ready.
  if (context_.not_ready.empty()) return std::nullopt;
  return rechecked_at_ ? *rechecked_at_ + recheck_interval : first;
}

void GrantWait::recheck_primitive() {
  rechecked_at_ = context_.now.mono;
  slot_.plan(Operation::recheck_primitive, context_.now.mono);
}

void GrantWait::watch() {
  const ClaimRequest& request = context_.request;
  context_.watch(watch_, request.kind->claim_resource(), request.claim, view().claim.metadata.resource_version);
}

void GrantWait::send_due() {
  // While no watch runs, poll with GETs. on_refresh() starts a new watch if watches are allowed.
  if (!watch_.is_running() && slot_.is_idle()) slot_.plan(Operation::refresh, watch_.poll_at());
  const auto compose = [this](Operation op) { return compose_request(op); };
  context_.send_due_as_holder(slot_, context_.settings.request_timeout, compose);
  context_.send_due(renewal_, context_.settings.request_timeout, compose);
  position_.send_due(context_);
  closing_.send_due(context_);
  holders_.send_due(context_);
}

kube::Request GrantWait::compose_request(Operation op) {
  const ClaimRequest& request = context_.request;
  if (op == Operation::recheck_primitive) return kube::get(request.kind->primitive_resource(), request.primitive);
  if (op == Operation::refresh) return kube::get(request.kind->claim_resource(), request.claim);
  renew_time_ = renewal_time(view().claim.spec.renew_time, renew_time_, context_.now.server);
  json patch = compose_renewal(view().claim.metadata.uid, renew_time_);
  if (claim_.must_confirm())
    patch["metadata"]["annotations"] = {{core::intent_annotation, nullptr},
                                        {enclosing_annotation, enclosing_list(request.enclosing)}};
  if (has_other_note()) patch["metadata"]["annotations"][note_annotation] = request.note;
  if (core::holds(view().claim.status.phase) && replaces_script()) {
    patch["metadata"]["annotations"][script_annotation] = request.script;
    // Of two scripts that take the claim over at the same time, the second gets a conflict, and then sees the first.
    patch["metadata"]["resourceVersion"] = view().claim.metadata.resource_version;
  }
  // The promise to renew a late grant applies only while its annotation repeats spec.renewTime.
  if (request.confirms_grant && view().claim.status.phase == Phase::pending)
    patch["metadata"]["annotations"][core::confirms_annotation] =
        core::confirms_value(patch["spec"]["renewTime"].get<std::string>());
  return kube::merge_patch(request.kind->claim_resource(), request.claim, patch);
}

void GrantWait::report_progress() {
  const bool waits = context_.request.wait && view().has_status && view().claim.status.phase == Phase::pending;
  if (!waits || view().claim.stands_by() || view().claim.status.is_reserved) return progress_.clear();
  if (holders_.is_pending(context_.now.mono)) return progress_.clear();
  // The first message should already say when a closed primitive opens.
  if (context_.request.kind->closes && position_.awaits_first_response()) return progress_.clear();
  const auto set_message = [this](const std::string& position) {
    progress_.set(view().claim.status.reason,
                  progress_message(context_, view(), explain_wait(context_, view()), position));
  };
  // Only the first message names the holders that `holders_` has found, because those names go stale. Later messages
  // have the queue position, which names the current holders. It leaves out their ages, because a message that changes
  // is printed again.
  const bool names_holders = !noted_holders_ && !context_.occupancy.holders.empty();
  set_message(names_holders ? std::string{} : position_.message());
  auto message = progress_.take_due(context_.now.mono);
  if (!message) return;
  noted_holders_ = true;
  if (names_holders) {
    message = progress_message(context_, view(), explain_current_wait(context_, view()), /*position=*/{});
    set_message(position_.message());
  }
  context_.note_waiting(std::move(*message));
  delete_orphans();  // on_pending() skips this for a claim on which the operator may not have decided yet
}

std::optional<MonoTime> GrantWait::wake_at() const {
  const auto for_messages = earlier(earlier(position_.due(), holders_.wake_at(context_.now.mono)), progress_.next());
  return earlier(earlier(slot_.due(), renewal_.due()), earlier(closing_.due(), for_messages));
}

}  // namespace konductor::kondctl
