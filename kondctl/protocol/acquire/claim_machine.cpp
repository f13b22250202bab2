#include "kondctl/protocol/acquire/claim_machine.hpp"

#include "kondctl/protocol/acquire/claim_context.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/acquire/existing_claim.hpp"
#include "kondctl/protocol/acquire/grant_wait.hpp"
#include "kondctl/protocol/acquire/standby.hpp"
#include "kondctl/protocol/acquire/withdrawal.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/create/claim_host.hpp"
#include "kondctl/protocol/create/claim_owner.hpp"
#include "kondctl/protocol/machine/absence.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

// Each resume() handles the event, then the deadlines that have passed, and then sends the request that is due. All of
// these write into `context_.step`, which resume() returns to the driver. `slot_` has at most one planned request, and
// one request in flight. The machine ends through finish(), or through give_up() if it may have a claim to withdraw.

namespace konductor::kondctl {
namespace {

using nlohmann::json;

// Without --wait the machine normally ends within reply_timeout. This part of it is kept to withdraw the claim.
constexpr Duration withdrawal_reserve = std::chrono::milliseconds{500};

/// Returns how long to wait for a reply. Then the machine gives up or, with --wait, tells the user and keeps waiting.
constexpr Duration until_silence(Duration reply_timeout) {
  return reply_timeout - withdrawal_reserve;
}

/// Returns when to read the primitive again, whose status may say why no operator has replied.
constexpr Duration until_recheck(Duration reply_timeout) {
  return reply_timeout - 2 * withdrawal_reserve;
}

/// Returns whether the claim was granted, which its fencing token shows, and has then expired or was revoked.
bool was_lost(const core::Claim& claim) {
  const core::Phase phase = claim.status.phase;
  return claim.status.token != 0 && (phase == core::Phase::expired || phase == core::Phase::revoked);
}

kube::Request read_primitive(const ClaimRequest& request) {
  return kube::get(request.kind->primitive_resource(), request.primitive);
}

constexpr const char* truncate_path = "spec.truncate";

/// Returns whether the claim was denied for too long a duration, and the kind can shorten it on request.
bool is_truncatable(const core::Claim& claim, const core::KindDeclaration& kind) {
  return claim.status.phase == core::Phase::denied && claim.status.reason.ends_with("TooLong") &&
         std::ranges::contains(kind.claim_fields, truncate_path, &core::FieldDeclaration::path);
}

}  // namespace

class ClaimMachine::Impl {
 public:
  Impl(ClaimRequest request, ClaimSettings settings, MonoTime started)
      : context_(std::move(request), std::move(settings), started),
        absence_(context_.settings),
        standby_(context_),
        grant_wait_(context_) {
    slot_.plan(Operation::get_primitive, started);
    if (!context_.request.crosses_namespaces()) return;
    context_.assume_primitive();
    stage_ = Stage::creating;
    slot_.plan(ClaimCreator::first_operation(context_.request), started);
  }

  ClaimStep resume(const MachineEvent& event, Now now);
  void confirm(std::vector<std::string> enclosing);
  [[nodiscard]] AcquireState state() const;

 private:
  enum class Stage {
    looking_up,   // until the primitive exists; not if it is in another namespace
    creating,     // until the claim exists, and is not in use on another host
    waiting,      // until the claim is granted or has ended
    withdrawing,  // until the claim is gone
    finished
  };
  enum class Due {
    withdrawal_over,    // the time to delete the claim is over
    absence_over,       // the primitive was not created in time
    timeout,            // --timeout has passed
    recheck,            // it is time to read the primitive again
    silence,            // no operator has replied in time
    create_untraceable  // `untraceable_at_` has come
  };

  void on_signal(Signal signal);
  void on_response(const ResponseReceived& event);
  void on_primitive(const Result<json>& response);
  void on_absence(AbsenceTimer::Kind kind);
  void on_claim(const RequestSlot::Sent& sent, const Result<json>& response);
  void advance(GrantWait::Next next);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void send_due();
  kube::Request compose_request(Operation op);

  void add_cause(ClaimOutcome& outcome) const;
  void give_up(ClaimOutcome outcome);
  void fail(const Error& error);
  void finish(ClaimOutcome outcome);
  /// Returns null in every stage but `waiting`.
  [[nodiscard]] const ClaimSnapshot* view() const { return stage_ == Stage::waiting ? &grant_wait_.view() : nullptr; }

  ClaimContext context_;
  Stage stage_ = Stage::looking_up;
  RequestSlot slot_;      // for all stages but `waiting`, which has its own
  AbsenceTimer absence_;  // runs while the primitive does not exist
  ClaimCreator creator_;
  Standby standby_;  // waits while another host uses the claim
  GrantWait grant_wait_;
  Withdrawal withdrawal_;
  // Only for a claim that reports spent units (counts_once). If its create gets no response, the operator may still
  // count the claim, and delete it at about this time. A later retry would count the units twice.
  std::optional<MonoTime> untraceable_at_;
  std::optional<ClaimOutcome> too_long_denial_;  // the denial that led to the retry with spec.truncate
  bool noted_silence_ = false;
  bool was_signalled_ = false;
};

std::vector<kube::Request> first_reads(const ClaimRequest& request) {
  std::vector<kube::Request> reads;
  if (!request.crosses_namespaces()) reads.push_back(read_primitive(request));
  if (ClaimCreator::first_operation(request) == Operation::identify)
    reads.push_back(compose_read_request(Operation::identify, request));
  return reads;
}

ClaimMachine::ClaimMachine(ClaimRequest request, ClaimSettings settings, MonoTime started)
    : impl_(std::make_unique<Impl>(std::move(request), std::move(settings), started)) {}
ClaimMachine::~ClaimMachine() = default;
ClaimMachine::ClaimMachine(ClaimMachine&&) noexcept = default;
ClaimMachine& ClaimMachine::operator=(ClaimMachine&&) noexcept = default;

ClaimStep ClaimMachine::resume(const MachineEvent& event, Now now) {
  return impl_->resume(event, now);
}

void ClaimMachine::confirm(std::vector<std::string> enclosing) {
  impl_->confirm(std::move(enclosing));
}

AcquireState ClaimMachine::state() const {
  return impl_->state();
}

void ClaimMachine::Impl::confirm(std::vector<std::string> enclosing) {
  context_.request.enclosing = std::move(enclosing);
  // If a reserved claim has to be made again, the new one must be reserved too.
  if (context_.request.intent == core::Intent::announce) context_.request.intent = core::Intent::acquire;
  if (stage_ == Stage::waiting) grant_wait_.confirm();
}

AcquireState ClaimMachine::Impl::state() const {
  AcquireState state{
      .is_withdrawn = stage_ == Stage::withdrawing, .work = context_.request.work, .user = context_.request.user};
  if (view() == nullptr) return state;
  state.uid = view()->claim.metadata.uid;
  const auto& status = view()->claim.status;
  state.is_queued = view()->has_status && status.phase == core::Phase::pending && !status.is_reserved;
  state.has_verdict = state.is_queued && !view()->may_be_undecided();
  if (view()->is_undecidable()) state.undecidable = view()->why();
  if (status.is_reserved)
    state.reservation =
        grant_wait_.is_confirmed() ? core::ReservationState::confirmed : core::ReservationState::reserved;
  return state;
}

ClaimStep ClaimMachine::Impl::resume(const MachineEvent& event, Now now) {
  if (stage_ == Stage::finished) return {};
  context_.begin(now);
  if (const auto* signalled = std::get_if<Signalled>(&event)) {
    on_signal(signalled->signal);
  } else if (stage_ == Stage::waiting) {
    advance(grant_wait_.resume(event));
  } else if (const auto* received = std::get_if<ResponseReceived>(&event)) {
    on_response(*received);
  } else {
    standby_.on_watch_event(event);
  }
  while (const auto due = deadlines().due(now.mono)) on_due(*due);
  if (stage_ != Stage::finished) {
    send_due();
    if (stage_ == Stage::waiting) grant_wait_.report_progress();
    standby_.report_progress();
    const auto next = stage_ == Stage::waiting ? grant_wait_.wake_at() : earlier(slot_.due(), standby_.wake_at());
    context_.step.wake_at = earlier(deadlines().next(), next);
  }
  context_.step.claim_name = context_.request.claim.name;
  return std::exchange(context_.step, {});
}

// ---- until the claim exists

void ClaimMachine::Impl::on_response(const ResponseReceived& event) {
  const auto sent = slot_.take(event.id);
  if (!sent) return;
  const Result<json> response = context_.read(event, sent->op);
  if (stage_ == Stage::looking_up) return on_primitive(response);
  if (stage_ == Stage::creating) return on_claim(*sent, response);
  // Only the stage `withdrawing` is left, because resume() passes the responses of `waiting` to GrantWait.
  const auto next = withdrawal_.on_response(sent->op, response, context_.request, creator_);
  if (!next) return finish(withdrawal_.outcome(context_.request));
  // Another process of this holder may be using the claim. The driver checks that by this UID, and skips the deletion.
  if (response) context_.step.claim = withdrawal_.uid();
  context_.plan(slot_, *next);
}

void ClaimMachine::Impl::on_primitive(const Result<json>& response) {
  if (!response) {
    if (response.error().code == Errc::not_found) return on_absence(AbsenceTimer::Kind::missing);
    if (!is_retryable(response.error().code)) return fail(response.error());
    return context_.retry(slot_, Operation::get_primitive, response.error());
  }
  auto primitive = core::parse_primitive(std::make_shared<const json>(*response));
  if (!primitive) return fail(primitive.error());
  if (primitive->deleting) return on_absence(AbsenceTimer::Kind::being_deleted);
  // The time that was spent waiting for the primitive to exist does not count against the operator's reply_timeout.
  if (absence_.is_absent()) context_.reply_timer_start = context_.now.mono;
  absence_.end();
  context_.not_ready = find_readiness_problem(*response).value_or("");
  const ClaimRequest& request = context_.request;
  if (context_.settings.find_done && context_.not_ready.empty()) {
    if (const auto why = context_.settings.find_done(request, *primitive))
      return finish(nothing_to_do(request, why->empty() ? "" : ": " + *why));
  }
  if (request.wait && !context_.not_ready.empty()) context_.note_waiting(explain_missing_reply(context_) + "; waiting");
  const Duration limit{primitive->ttl};
  if (request.ttl && limit > Duration{0} && *request.ttl > limit) {
    context_.note(fmt::format("asked for a ttl of {}, got {}: spec.ttl of {} is the limit",
                              kube::to_string(*request.ttl), kube::to_string(limit), subject_of(request)),
                  Topic::setup);
  }
  context_.primitive = std::move(*primitive);
  context_.primitive_read_at = context_.now.mono;
  stage_ = Stage::creating;
  slot_.plan(ClaimCreator::first_operation(request), context_.now.mono);
}

void ClaimMachine::Impl::on_absence(AbsenceTimer::Kind kind) {
  const std::string subject = subject_of(context_.request);
  const bool is_new = absence_.begin(context_.now.mono, kind);
  if (!context_.request.wait) return finish({ExitCode::no_such_object, subject + " " + absence_.state()});
  if (is_new) context_.note_waiting(absence_.waiting_message(subject));
  slot_.plan(Operation::get_primitive, context_.now.mono + absence_.pause(context_.delay));
}

void ClaimMachine::Impl::on_claim(const RequestSlot::Sent& sent, const Result<json>& response) {
  ClaimRequest& request = context_.request;
  if (sent.op == Operation::get_existing && response && is_used_on_other_host(*response, request)) {
    if (request.wait) return standby_.on_claim(*response);
    return finish(not_available_now(request, ": " + describe_other_host(*response, request)));
  }
  // If the machine has waited for another host, the claim is that host's. standby_.end() clears the message that shows
  // such a wait, so this test must come first.
  const bool is_our_earlier_claim = sent.op == Operation::get_existing && context_.other_host_message.empty();
  if (response || response.error().code == Errc::not_found) standby_.end();
  const auto evaluate = [this](const json& object, const ClaimSnapshot& view) {
    return evaluate_existing(object, view, context_);
  };
  ClaimCreator::Next next = creator_.on_response(sent.op, response, request, evaluate);
  if (const auto* claim = std::get_if<OwnClaim>(&next)) {
    stage_ = Stage::waiting;
    untraceable_at_.reset();
    // If the claim is created again, its work must keep its age, and not overtake work that arrived meanwhile.
    if (request.work.created == 0) request.work.created = claim->view.claim.spec.requested_at;
    return advance(grant_wait_.begin(*claim, sent.at));
  }
  if (const auto* follow_up = std::get_if<NextOperation>(&next)) {
    const bool replaces_claim = follow_up->op == Operation::delete_existing;
    // By this UID the driver checks that no other process of this holder uses the claim that is about to be deleted.
    if (replaces_claim) context_.step.claim = creator_.replaced().metadata.uid;
    if (replaces_claim && is_our_earlier_claim && was_lost(creator_.replaced()))
      context_.note(
          fmt::format("this holder has lost its earlier claim on {}, so others may have held it since; asking again",
                      subject_of(request)));
    return context_.plan(slot_, *follow_up);
  }
  if (auto* refused = std::get_if<ClaimCreator::Refused>(&next))
    return finish({refused->code, std::move(refused->message)});
  const auto& failed = std::get<ClaimCreator::Failed>(next);
  if (!is_retryable(failed.error.code)) return fail(failed.error);
  // A create that the API server has throttled (429) was not executed. After any other retryable error, it may have
  // been.
  const bool may_have_created = sent.op == Operation::create && failed.error.code != Errc::too_many_requests;
  // The operator deletes a consumed claim after twice `use_within`. A later retry would not find the first claim.
  if (request.counts_once && !untraceable_at_ && may_have_created)
    untraceable_at_ = sent.at + 2 * Duration{request.kind->use_within} - withdrawal_reserve;
  context_.retry(slot_, failed.next, failed.error);
}

void ClaimMachine::Impl::advance(GrantWait::Next next) {
  ClaimRequest& request = context_.request;
  const auto* given_up = std::get_if<GrantWait::GiveUp>(&next);
  const auto* outcome = given_up != nullptr ? &given_up->outcome : std::get_if<ClaimOutcome>(&next);
  // Only the retry has spec.truncate, because the command must report the denial of the first claim.
  if (outcome != nullptr && request.may_truncate && !too_long_denial_ &&
      is_truncatable(grant_wait_.view().claim, *request.kind)) {
    too_long_denial_ = *outcome;
    request.fields.push_back({truncate_path, "true"});
    next = GrantWait::Recreate{};
  }
  if (std::holds_alternative<GrantWait::Recreate>(next)) {
    grant_wait_.end();
    stage_ = Stage::creating;
    slot_.plan(creator_.replace(grant_wait_.view().claim), context_.now.mono);
  }
  if (auto* end = std::get_if<GrantWait::GiveUp>(&next)) give_up(std::move(end->outcome));
  if (auto* result = std::get_if<ClaimOutcome>(&next)) finish(std::move(*result));
}

// ---- time

Deadlines<ClaimMachine::Impl::Due> ClaimMachine::Impl::deadlines() const {
  Deadlines<Due> all;
  if (stage_ == Stage::finished) return all;
  if (stage_ == Stage::withdrawing) {
    all.add(withdrawal_.until(), Due::withdrawal_over);
    return all;
  }
  const ClaimSettings& settings = context_.settings;
  all.add(absence_.until(), Due::absence_over);
  all.add(settings.deadline, Due::timeout);
  all.add(untraceable_at_, Due::create_untraceable);
  const bool lacks_status = stage_ == Stage::waiting && !grant_wait_.view().has_status;
  if (stage_ == Stage::waiting)
    all.add(grant_wait_.recheck_at(context_.reply_timer_start + until_recheck(settings.reply_timeout)), Due::recheck);
  // Without --wait, a --timeout replaces reply_timeout.
  // With --wait, reply_timeout only leads to one note, if the claim still has no status.
  const bool has_reply_timeout = context_.request.wait ? lacks_status && !noted_silence_ : !settings.deadline;
  if (has_reply_timeout) all.add(context_.reply_timer_start + until_silence(settings.reply_timeout), Due::silence);
  return all;
}

void ClaimMachine::Impl::on_due(Due due) {
  switch (due) {
    case Due::withdrawal_over: return finish(withdrawal_.outcome(context_.request));
    case Due::absence_over:
      return finish({ExitCode::no_such_object, absence_.timeout_message(subject_of(context_.request))});
    case Due::timeout: return give_up(timed_out(context_, view(), slot_.in_flight()));
    case Due::recheck: return grant_wait_.recheck_primitive();
    case Due::create_untraceable: return give_up(no_reply_in_time(context_, nullptr));
    case Due::silence: break;
  }
  if (!context_.request.wait) return give_up(no_reply_in_time(context_, view()));
  noted_silence_ = true;
  context_.note_waiting(explain_missing_reply(context_) + "; still waiting");
}

// ---- what to send

void ClaimMachine::Impl::send_due() {
  if (stage_ == Stage::waiting) return grant_wait_.send_due();
  // While another host uses the claim and no watch runs, the machine polls that claim.
  if (const auto at = standby_.poll_at(); at && slot_.is_idle()) slot_.plan(Operation::get_existing, *at);
  Duration limit = context_.settings.request_timeout;
  if (stage_ == Stage::withdrawing) limit = std::min(limit, withdrawal_.until() - context_.now.mono);
  context_.send_due(slot_, limit, [this](Operation op) { return compose_request(op); });
  // An old state of the primitive could skip work that a user has just reset, or show a previous closing time.
  const bool uses_state = context_.settings.find_done || context_.settings.closing_use != ClosingUse::none;
  if (stage_ == Stage::looking_up && uses_state)
    for (auto& sending : context_.step.send) sending.must_be_current = true;
}

kube::Request ClaimMachine::Impl::compose_request(Operation op) {
  const ClaimRequest& request = context_.request;
  const kube::Resource claims = request.kind->claim_resource();
  if (op == Operation::get_primitive) return read_primitive(request);
  if (op == Operation::create) {
    const kube::WallTime requested_at = creator_.requested_at(context_.now.server);
    return kube::strict(kube::create(claims, request.claim.ns, compose_claim(request, requested_at)));
  }
  if (op == Operation::withdraw) return kube::delete_object(claims, request.claim, {withdrawal_.uid(), {}});
  return creator_.request_for(op, request);
}

// ---- the end

void ClaimMachine::Impl::on_signal(Signal signal) {
  const bool terminate = signal == Signal::terminate;
  const ExitCode code = terminate ? ExitCode::terminated : ExitCode::interrupted;
  const std::string message = terminate ? "terminated" : "interrupted";
  const ClaimRequest& request = context_.request;
  const bool is_second = was_signalled_;
  was_signalled_ = true;
  if (stage_ == Stage::withdrawing) {
    // The signal sets the exit code, but the withdrawal continues. Only a second signal stops it.
    withdrawal_.end_with(code);
    if (is_second) finish(withdrawal_.outcome(request));
    return;
  }
  // After SIGTERM the container may be restarted in the same Pod. So the claim stays, and keeps its queue position.
  if (terminate && request.pod && context_.settings.stays_queued && !request.kind->consumes())
    return finish(
        {code, fmt::format("{}; the claim {} stays until its Pod ends", message, kube::to_string(request.claim))});
  give_up({code, fmt::format("{} while waiting for {}", message, subject_of(request))});
}

void ClaimMachine::Impl::fail(const Error& error) {
  const ClaimRequest& request = context_.request;
  give_up({.code = exit_code_for(error),
           .message = message_with_advice(error, *request.kind, request.claim.ns),
           .cause = error.cause});
}

/// Gives a failure without a cause of its own, such as a timeout, the cause of the wait.
void ClaimMachine::Impl::add_cause(ClaimOutcome& outcome) const {
  if (outcome.grant || outcome.cause.reason != ErrorReason::none) return;
  if (view() != nullptr) outcome.cause = view()->cause();
  if (absence_.is_absent()) outcome.cause = {ErrorReason::primitive_not_found, context_.request.primitive.ns};
  if (context_.last_error && context_.last_error->cause.reason != ErrorReason::none)
    outcome.cause = context_.last_error->cause;
}

/// Ends the machine with `outcome`, but first withdraws the claim if it exists or may exist.
void ClaimMachine::Impl::give_up(ClaimOutcome outcome) {
  add_cause(outcome);
  const ClaimSnapshot* waiting_claim = view();
  // The claim was already granted when this process adopted it, so this process does not withdraw it.
  if (waiting_claim != nullptr && grant_wait_.was_found_holding()) {
    outcome.message += "; " + what_stays(context_.request, *waiting_claim);
    return finish(std::move(outcome));
  }
  bool may_be_granted = false;
  std::string uid;
  if (waiting_claim != nullptr) {
    may_be_granted = !core::is_terminal(waiting_claim->claim.status.phase);
    uid = waiting_claim->claim.metadata.uid;
  } else {
    const bool is_creating = slot_.in_flight() && slot_.is_for(Operation::create);
    may_be_granted = creator_.may_have_created() || is_creating;
  }
  if (context_.request.counts_once && may_be_granted) outcome.message += "; the units may have been counted";
  withdrawal_ = {outcome, std::move(uid), context_.now.mono + withdrawal_timeout};
  stage_ = Stage::withdrawing;
  standby_.end();
  grant_wait_.end();
  slot_.drop_plan();
  if (slot_.is_for(Operation::create)) return;  // the response will show whether there is a claim to withdraw
  slot_.clear();
  if (waiting_claim == nullptr && !creator_.may_have_created()) return finish(std::move(outcome));
  // After a create without a response, a GET must first show whether the claim exists, and which UID it has.
  slot_.plan(waiting_claim != nullptr ? Operation::withdraw : Operation::get_existing, context_.now.mono);
}

void ClaimMachine::Impl::finish(ClaimOutcome outcome) {
  add_cause(outcome);  // first, because view() is null in the next stage
  stage_ = Stage::finished;
  if (context_.request.tries_once && outcome.code == ExitCode::not_available) outcome.code = ExitCode::timed_out;
  if (too_long_denial_ && !was_signalled_) {  // the command still fails with the first denial
    if (outcome.grant) {
      too_long_denial_->message += "; the longest allowed time was accepted instead";
    } else {
      too_long_denial_->message += "; the request for the longest allowed time failed too: " + outcome.message;
    }
    outcome = std::move(*too_long_denial_);
  }
  if (outcome.grant) outcome.grant->claim = context_.request.claim.name;
  const bool is_held = outcome.grant && !outcome.grant->is_used_up;
  if (is_held && grant_wait_.was_found_holding() && context_.request.keeper == Keeper::nobody)
    context_.note(shared_claim_warning(context_.request));
  context_.step.finish = std::move(outcome);
}

}  // namespace konductor::kondctl
