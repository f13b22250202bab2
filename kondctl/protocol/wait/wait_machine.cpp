#include "kondctl/protocol/wait/wait_machine.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/machine/absence.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"
#include "kondctl/protocol/machine/outage.hpp"
#include "kondctl/protocol/machine/progress.hpp"
#include "kondctl/protocol/wait/awaited_primitive.hpp"
#include "kondctl/protocol/wait/joined_claim.hpp"
#include "kondctl/protocol/wait/primitive_watch.hpp"
#include "kondctl/protocol/wait/wait_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <utility>

namespace konductor::kondctl {

using nlohmann::json;

namespace {

constexpr Duration warning_patience = std::chrono::seconds{2};
constexpr Duration warning_pause = std::chrono::milliseconds{100};

}  // namespace

class WaitMachine::Impl {
 public:
  Impl(WaitRequest request, const MachineSettings& settings, MonoTime started)
      : request_(std::move(request)),
        state_(settings, started),
        watch_(settings, started, !request_.wait),
        absence_(settings),
        joined_(request_.wait),
        progress_(settings, started) {
    slot_.plan(Operation::look_up, started);
  }

  WaitStep resume(const MachineEvent& event, Now now);

 private:
  enum class Due { absence_over, timeout, patience_over, outage, silence, check, no_warning };
  /// Since when no operator has written a status, and whether the user was told.
  struct Silence {
    std::optional<MonoTime> since;
    bool said = false;
  };

  void on_event(const MachineEvent& event);
  void on_response(const ResponseReceived& event);
  void on_primitive(const Result<json>& answer);
  void on_claim(Operation asked, const Result<json>& answer);
  void on_joined(const Result<json>& answer);

  void on_object(std::shared_ptr<const json> object);
  void on_absence(Absence::Kind kind);
  void judge();
  void hear_warning(const ClaimSnapshot& view);
  void join();
  void finish_join(const ClaimSnapshot& view, bool adopted);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void send_due();
  kube::Request compose_request(Operation op);

  void succeed();
  void fail(const Error& error);
  void finish(ExitCode code, std::string message, ErrorCause cause = {});
  [[nodiscard]] std::string why_not_yet() const;
  [[nodiscard]] ErrorCause cause_of_delay() const {
    return absence_.lasts() ? ErrorCause{ErrorReason::primitive_not_found, request_.primitive.ns} : ErrorCause{};
  }
  [[nodiscard]] std::string what_stays_now() const;
  [[nodiscard]] bool has_to_join() const { return request_.join && !outcome_.joined; }

  WaitRequest request_;
  MachineState<WaitStep, MachineSettings> state_;
  RequestSlot slot_;
  PrimitiveWatch watch_;
  Absence absence_;  // lasts while the primitive does not exist
  AwaitedPrimitive primitive_;
  ClaimCreator establishing_;
  JoinedClaim joined_;
  bool claim_gone_ = false;
  bool may_be_warned_ = false;             // the operator has yet to have its say about the claim
  std::optional<MonoTime> warning_until_;  // set if all has gone well, and the machine waits only for that
  Outage outage_;
  Silence silence_;
  Progress progress_;
  WaitOutcome outcome_;
  bool finished_ = false;
};

WaitMachine::WaitMachine(WaitRequest request, const MachineSettings& settings, MonoTime started)
    : impl_(std::make_unique<Impl>(std::move(request), settings, started)) {}
WaitMachine::~WaitMachine() = default;
WaitMachine::WaitMachine(WaitMachine&&) noexcept = default;
WaitMachine& WaitMachine::operator=(WaitMachine&&) noexcept = default;

WaitStep WaitMachine::resume(const MachineEvent& event, Now now) {
  return impl_->resume(event, now);
}

WaitStep WaitMachine::Impl::resume(const MachineEvent& event, Now now) {
  if (finished_) return {};
  state_.begin(now);
  on_event(event);
  while (const auto due = deadlines().due(now.mono)) on_due(*due);
  if (!finished_) {
    send_due();
    if (auto words = progress_.take_due(now.mono)) state_.note(std::move(*words), Topic::waiting);
    state_.step.wake_at = earlier(earlier(deadlines().next(), slot_.due()), progress_.next());
  }
  return std::exchange(state_.step, {});
}

// ---- events

void WaitMachine::Impl::on_event(const MachineEvent& event) {
  if (const auto* answered = std::get_if<ResponseReceived>(&event)) return on_response(*answered);
  if (const auto news = state_.follow(watch_.turn(), event)) {
    if (warning_until_) return;
    if (!news->object) return on_absence(Absence::Kind::missing);
    state_.delay.reset();
    return on_object(news->object);
  }
  if (const auto* signalled = std::get_if<Signalled>(&event)) {
    const bool terminate = signalled->signal == Signal::terminate;
    finish(terminate ? ExitCode::terminated : ExitCode::interrupted,
           (terminate ? "terminated " : "interrupted ") + while_waiting(request_) + what_stays_now());
  }
}

void WaitMachine::Impl::on_response(const ResponseReceived& event) {
  const auto asked = slot_.take(event.id);
  if (!asked) return;
  const std::string what = asked->op == Operation::look_up ? watch_.describe_operation(request_)
                                                           : describe_operation(asked->op, *request_.join);
  const Result<json> answer = kube::parse_response(event.answer, what);
  if (answer) {
    state_.delay.reset();
    outage_.end();
  } else if (asked->op != Operation::refresh && is_retryable(answer.error().code)) {
    outage_.begin(state_.now.mono, answer.error().detail);
  }
  if (asked->op == Operation::look_up) return on_primitive(answer);
  if (asked->op == Operation::refresh) return on_joined(answer);
  on_claim(asked->op, answer);
}

// ---- the primitive

void WaitMachine::Impl::on_primitive(const Result<json>& answer) {
  const MonoTime now = state_.now.mono;
  if (!watch_.turn().is_allowed()) watch_.turn().plan_look(now);
  if (!answer) {
    const Error& error = answer.error();
    if (error.code == Errc::not_found) return on_absence(Absence::Kind::missing);
    if (error.code == Errc::forbidden && watch_.may_list()) {
      watch_.forbid_list();
      return slot_.plan(Operation::look_up, now);
    }
    if (!is_retryable(error.code)) return fail(error);
    return state_.plan(slot_, {Operation::look_up, error});
  }
  const json* found = watch_.take(*answer);
  if (found == nullptr) return on_absence(Absence::Kind::missing);
  on_object(std::make_shared<const json>(*found));
  if (!claim_gone_ || finished_) return;
  finish(ExitCode::failed,
         "somebody deleted the claim " + kube::to_string(request_.join->claim) + " while it waited for " +
             subject_of(request_) + ": run the same command to join again",
         {ErrorReason::claim_deleted});
}

void WaitMachine::Impl::on_object(std::shared_ptr<const json> object) {
  if (const auto seen = primitive_.see(std::move(object), request_); !seen) return fail(seen.error());
  if (primitive_.is_replaced()) {
    return finish(ExitCode::no_such_object,
                  subject_of(request_) + " was deleted and created again " + while_waiting(request_));
  }
  if (!primitive_.meta().deleting) {
    if (absence_.lasts()) state_.patient_from = state_.now.mono;
    absence_.end();
  }
  progress_.nothing();
  outcome_.phase = kube::text_at(primitive_.object(), "status.phase");
  outcome_.phase_message = primitive_.verdict().message;
  if (std::string why = why_not_round(request_, primitive_.object()); !why.empty()) {
    return finish(ExitCode::usage, std::move(why));
  }
  if (!has_to_join()) return judge();
  if (slot_.is_idle()) join();
}

void WaitMachine::Impl::on_absence(Absence::Kind kind) {
  const std::string subject = subject_of(request_);
  if (primitive_.is_bound()) {
    const bool gone = kind == Absence::Kind::missing;
    return finish(ExitCode::no_such_object,
                  gone ? subject + " was deleted " + while_waiting(request_) : subject + " is being deleted");
  }
  primitive_.forget();
  absence_.begin(state_.now.mono, kind);
  progress_.about(absence_.state(), absence_.announcement(subject) + request_.advice);
  if (!request_.wait) slot_.plan(Operation::look_up, state_.now.mono + absence_.pause(state_.delay));
}

/// Ends the machine if the wait is over. Otherwise notes why it is not over.
void WaitMachine::Impl::judge() {
  if (primitive_.is_served()) {
    outcome_.served = true;
    for (std::string& doubt : doubts_about(request_, primitive_.object())) state_.note(std::move(doubt), Topic::setup);
    return succeed();
  }
  if (primitive_.has_failed()) {
    return finish(request_.failure, why_failed(request_, primitive_.verdict()));
  }
  if (primitive_.meta().deleting) return on_absence(Absence::Kind::being_deleted);
  primitive_.bind();
  const json& object = primitive_.object();
  if (!core::has_status(object)) {
    if (!silence_.since) silence_.since = state_.now.mono;
    return;
  }
  silence_.since.reset();
  WhyWaiting why = why_waiting(request_, object, primitive_.verdict());
  progress_.about(std::move(why.reason), std::move(why.words));
}

// ---- the claim

void WaitMachine::Impl::join() {
  if (primitive_.has_failed()) {
    return finish(ExitCode::refused, why_failed(request_, primitive_.verdict()) + "; nothing was created");
  }
  const std::string& failed_phase = request_.kind->wait.failed_phase;
  const bool over_for_others = !failed_phase.empty() && outcome_.phase == failed_phase;
  if (over_for_others) return judge();
  if (primitive_.meta().deleting) return on_absence(Absence::Kind::being_deleted);
  const core::Claim* unclear = establishing_.unclear();
  // This look at the primitive came after the unclear claim. So it shows whether that claim belongs to the primitive.
  const Operation next = unclear == nullptr ? ClaimCreator::first(*request_.join)
                                            : establishing_.resolve(belongs_to_primitive(*unclear, primitive_.meta()));
  slot_.plan(next, state_.now.mono);
}

void WaitMachine::Impl::on_claim(Operation asked, const Result<json>& answer) {
  // A new object cannot conflict with an older state. So the conflict comes from elsewhere, for example from a quota.
  if (asked == Operation::create && !answer && answer.error().code == Errc::conflict) {
    return finish(ExitCode::refused, message_with_advice(answer.error()), answer.error().cause);
  }
  const auto judge_it = [this](const json& object, const ClaimSnapshot& view) {
    return evaluate_participant(object, view, request_, primitive_.meta());
  };
  ClaimCreator::Next next = establishing_.on_response(asked, answer, *request_.join, judge_it);
  if (const auto* claim = std::get_if<EstablishedClaim>(&next)) {
    return finish_join(claim->view, claim->origin == EstablishedClaim::Origin::adopted);
  }
  if (const auto* op = std::get_if<NextOperation>(&next)) {
    if (op->op == Operation::look_up) {
      primitive_.unbind();
      watch_.forget();
    }
    return state_.plan(slot_, *op);
  }
  if (auto* refused = std::get_if<ClaimCreator::Refused>(&next)) {
    return finish(refused->code, std::move(refused->message));
  }
  const auto& failed = std::get<ClaimCreator::Failed>(next);
  if (!is_retryable(failed.error.code)) return fail(failed.error);
  state_.plan(slot_, {failed.next, failed.error});
}

void WaitMachine::Impl::finish_join(const ClaimSnapshot& view, bool adopted) {
  if (core::is_terminal(view.claim.status.phase))
    return finish(ExitCode::refused, why_refused(request_, view), view.cause());
  outcome_.joined = WaitOutcome::Joined{view.claim.metadata.uid, adopted, view.claim.metadata.name.name};
  may_be_warned_ = primitive_.is_served() ? !adopted && view.claim.spec.is_late : !adopted || request_.wait;
  hear_warning(view);
  if (!request_.wait && is_certain(view, request_, primitive_.is_served())) return succeed();
  joined_.begin(state_.now.mono);
  if (request_.wait) judge();
}

/// The operator warns when it has identified the participant, or with its answer to a late claim.
void WaitMachine::Impl::hear_warning(const ClaimSnapshot& view) {
  const bool is_answered =
      view.claim.spec.is_late ? !view.claim.status.served.empty() : is_certain(view, request_, false);
  if (!is_answered || !std::exchange(may_be_warned_, false)) return;
  if (std::string warning = warning_about(request_, view.claim); !warning.empty())
    state_.note(std::move(warning), Topic::setup);
}

void WaitMachine::Impl::on_joined(const Result<json>& answer) {
  const Result<ClaimSnapshot> view = answer ? parse_claim_snapshot(*answer, *request_.kind) : answer.error();
  if (view) hear_warning(*view);
  if (warning_until_) {
    if (!view || !may_be_warned_) return finish(ExitCode::done, {});
    return slot_.plan(Operation::refresh, state_.now.mono + warning_pause);
  }
  JoinedClaim::Next next = joined_.on_look(answer, request_, primitive_.is_served(), state_.now.mono);
  if (auto* end = std::get_if<JoinedClaim::End>(&next))
    return finish(end->code, std::move(end->message), std::move(end->cause));
  if (auto* note = std::get_if<std::string>(&next)) return state_.note(std::move(*note));
  if (!std::holds_alternative<JoinedClaim::Gone>(next)) return;
  // Kubernetes also deletes the claim if its primitive is deleted. A look shows which of them somebody deleted.
  claim_gone_ = true;
  watch_.turn().drop();
  slot_.plan(Operation::look_up, state_.now.mono);
}

// ---- time

Deadlines<WaitMachine::Impl::Due> WaitMachine::Impl::deadlines() const {
  Deadlines<Due> all;
  if (finished_) return all;
  all.add(warning_until_, Due::no_warning);
  if (warning_until_) return all;
  const MachineSettings& settings = state_.settings;
  if (!request_.wait) all.add(absence_.until(), Due::absence_over);
  all.add(settings.deadline, Due::timeout);
  const bool patient = !request_.wait && !absence_.lasts() && !settings.deadline;
  if (patient) all.add(state_.patient_from + settings.patience, Due::patience_over);
  all.add(outage_.next(), Due::outage);
  if (silence_.since && !silence_.said) all.add(*silence_.since + settings.patience, Due::silence);
  if (slot_.is_idle()) all.add(joined_.look_at(), Due::check);
  return all;
}

void WaitMachine::Impl::on_due(Due due) {
  const MachineSettings& settings = state_.settings;
  switch (due) {
    case Due::absence_over:
      return finish(ExitCode::no_such_object, absence_.sentence(subject_of(request_)), cause_of_delay());
    case Due::timeout:
      return finish(ExitCode::timed_out,
                    "timed out after " + kube::to_string(*settings.deadline - state_.started) + " " +
                        while_waiting(request_) + why_not_yet(),
                    cause_of_delay());
    case Due::patience_over:
      return finish(ExitCode::unreachable, "no answer within " + kube::to_string(settings.patience) + why_not_yet(),
                    cause_of_delay());
    case Due::outage: return state_.note(outage_.take_due(state_.now.mono).value_or(std::string{}), Topic::retry);
    case Due::silence:
      silence_.said = true;
      return state_.note("no operator has answered yet: is `konductor` running? Still waiting for " +
                         subject_of(request_));
    case Due::no_warning: return finish(ExitCode::done, {});
    case Due::check: return slot_.plan(Operation::refresh, state_.now.mono);
  }
}

// ---- what to send

void WaitMachine::Impl::send_due() {
  WatchTracker& turn = watch_.turn();
  if (slot_.is_idle() && request_.wait && !turn.runs()) {
    if (watch_.needs_look()) {
      slot_.plan(Operation::look_up, turn.look_at());
    } else {
      state_.watch(turn, request_.kind->primitive_resource(), request_.primitive, watch_.take_version());
    }
  }
  state_.send_due(slot_, state_.settings.request_time, [this](Operation op) { return compose_request(op); });
}

kube::Request WaitMachine::Impl::compose_request(Operation op) {
  if (op == Operation::look_up) {
    watch_.turn().drop();  // an older watch may still show a state that is older than the answer
    return watch_.look(request_);
  }
  const kube::Resource claims = request_.kind->claim_resource();
  const ClaimRequest& claim = *request_.join;
  if (op == Operation::create) {
    primitive_.bind();
    const kube::WallTime requested_at = establishing_.stamp(state_.now.server);
    json object = compose_joining(claim, primitive_.meta().uid, requested_at);
    // Passing a round that was served is what a restarted participant is meant to do.
    if (request_.awaits_warning && primitive_.is_served() && !request_.round)
      object["metadata"]["annotations"][core::late_annotation] = "true";
    return kube::strict(kube::create(claims, claim.claim.ns, object));
  }
  return establishing_.request_for(op, claim);
}

// ---- the end

/// Returns the end of a message: ": REASON; WHAT HAS BECOME OF THE CLAIM".
std::string WaitMachine::Impl::why_not_yet() const {
  const auto why = [this]() -> std::string {
    if (!outage_.why().empty()) return outage_.why();
    if (!primitive_.exists() && absence_.lasts()) return "it " + absence_.state();
    if (!primitive_.exists() || has_to_join()) return "no answer from " + state_.settings.server_description;
    if (!request_.wait) return "no operator has identified this Pod's participant yet: is `konductor` running?";
    if (!core::has_status(primitive_.object())) return "no operator has answered yet";
    const std::string not_ready = why_not_ready(primitive_.object());
    return not_ready.empty() ? primitive_.verdict().message : "it is not ready: " + not_ready;
  }();
  return (why.empty() ? "" : ": " + why) + what_stays_now();
}

std::string WaitMachine::Impl::what_stays_now() const {
  return what_stays(request_, outcome_.joined.has_value(),
                    establishing_.may_have_created() || (slot_.in_flight() && slot_.is_for(Operation::create)));
}

/// Ends the machine well, at the latest after warning_patience.
void WaitMachine::Impl::succeed() {
  if (!request_.awaits_warning || !may_be_warned_ || claim_gone_) return finish(ExitCode::done, {});
  warning_until_ = earlier(state_.now.mono + warning_patience, state_.settings.deadline);
  slot_.clear();
  slot_.plan(Operation::refresh, state_.now.mono);
}

void WaitMachine::Impl::fail(const Error& error) {
  const bool known = establishing_.may_have_created() || outcome_.joined;
  const std::string why = message_with_advice(error, *request_.kind, request_.primitive.ns);
  finish(exit_code_for(error), why + (known ? what_stays_now() : std::string{}), error.cause);
}

void WaitMachine::Impl::finish(ExitCode code, std::string message, ErrorCause cause) {
  outcome_.code = code;
  outcome_.message = std::move(message);
  outcome_.cause = std::move(cause);
  state_.step.finish = outcome_;
  finished_ = true;
}

}  // namespace konductor::kondctl
