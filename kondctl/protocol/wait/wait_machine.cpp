#include "kondctl/protocol/wait/wait_machine.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/machine/absence.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/machine/machine_state.hpp"
#include "kondctl/protocol/machine/outage.hpp"
#include "kondctl/protocol/machine/progress.hpp"
#include "kondctl/protocol/wait/awaited_primitive.hpp"
#include "kondctl/protocol/wait/join_stage.hpp"
#include "kondctl/protocol/wait/joined_claim.hpp"
#include "kondctl/protocol/wait/primitive_watch.hpp"
#include "kondctl/protocol/wait/wait_messages.hpp"
#include "kube/values/json_fields.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <chrono>
#include <fmt/format.h>
#include <utility>

// All API requests go through `slot_`, one at a time. These mechanisms share the machine:
// - The primitive: `watch_` lists and watches it, and each new state goes to on_object(). That function calls join()
//   while the claim is missing, and evaluate() otherwise. `absence_` runs while the primitive does not exist.
// - The claim: `join_` chooses the requests that create or adopt it, and on_claim() handles their responses. After
//   that `joined_` says when to poll the claim (Operation::refresh), and on_claim_polled() handles the result.
// - Warnings: the operator may write a warning on the claim, for example that the primitive did not need the claim.
//   note_warning() prints it, and succeed() may delay the exit for it.
// - --timeout 0, which is tries_once(): the command times out as soon as a current status says that it would have to
//   wait. end_try_if_answered() decides when that is the case.
// - Messages: `outage_` reports failing requests, `silence_` a missing operator, and `progress_` the reason to wait.

namespace konductor::kondctl {

using nlohmann::json;

namespace {

// After a success, the machine polls its claim for this long and with this pause, in case the operator adds a warning.
constexpr Duration warning_timeout = std::chrono::seconds{2};
constexpr Duration warning_pause = std::chrono::milliseconds{100};

/// Returns whether the requested round cannot open yet, because the round before it has not.
bool is_later_round(const WaitRequest& request, const json& primitive) {
  const auto last_opened_round = kube::integer_at(primitive, "status." + request.kind->wait.served_round_field);
  return request.round && *request.round - 1 > last_opened_round.value_or(0);
}

}  // namespace

class WaitMachine::Impl {
 public:
  Impl(WaitRequest request, const MachineSettings& settings, MonoTime started)
      : request_(std::move(request)),
        state_(settings, started),
        watch_(settings, started, /*by_get=*/!request_.wait),
        absence_(settings),
        joined_(request_.wait),
        progress_(settings, started) {
    slot_.plan(Operation::get_primitive, started);
  }

  WaitStep resume(const MachineEvent& event, Now now);

 private:
  enum class Due {
    absence_over,  // the primitive was not created in time
    timeout,       // --timeout has passed
    no_reply,      // a command that only joins, or tries only once, gives up
    outage,        // the user is told that API requests fail
    silence,       // the user is told that no operator replies
    poll_claim,    // it is time to GET the claim that has joined
    no_warning     // the operator has put no warning on the claim in time: see succeed()
  };
  /// Since when no operator has written a status, and whether the user was told.
  struct Silence {
    std::optional<MonoTime> since;
    bool is_noted = false;
  };

  void on_event(const MachineEvent& event);
  void on_response(const ResponseReceived& event);
  void on_primitive(const Result<json>& response);
  void on_claim(Operation op, const Result<json>& response);
  void on_claim_polled(const Result<json>& response);

  void on_object(std::shared_ptr<const json> object);
  void on_absence(AbsenceTimer::Kind kind);
  void evaluate();
  void end_try_if_answered();
  void note_warning(const ClaimSnapshot& view);
  void join();
  void finish_join(const ClaimSnapshot& view);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void send_due();
  kube::Request compose_request(Operation op);

  void succeed();
  void fail(const Error& error) { finish(join_.end_by_error(error, request_)); }
  void finish(WaitEnd end) { finish(end.code, std::move(end.message), std::move(end.cause)); }
  void finish(ExitCode code, std::string message, ErrorCause cause = {});
  [[nodiscard]] std::string explain_delay() const;
  [[nodiscard]] std::string reason_for_delay() const;
  [[nodiscard]] ErrorCause cause_of_delay() const {
    if (outage_.cause().reason != ErrorReason::none) return outage_.cause();
    return absence_.is_absent() ? ErrorCause{ErrorReason::primitive_not_found, request_.primitive.ns} : ErrorCause{};
  }
  [[nodiscard]] bool tries_once() const { return request_.wait && state_.settings.tries_once; }
  [[nodiscard]] bool has_to_join() const { return request_.join && !join_.joined(); }

  WaitRequest request_;
  MachineState<WaitStep, MachineSettings> state_;
  RequestSlot slot_;
  PrimitiveWatch watch_;
  AbsenceTimer absence_;  // runs while the primitive does not exist
  AwaitedPrimitive primitive_;
  JoinStage join_;
  JoinedClaim joined_;
  bool claim_gone_ = false;                // a poll found the claim deleted
  bool may_be_warned_ = false;             // the operator may still put a warning on the claim
  std::optional<MonoTime> warning_until_;  // after success: until when to wait for that warning
  // Only for tries_once(). The primitive's resourceVersion at a join that the operator has not reacted to yet.
  std::optional<std::string> version_at_join_;
  bool was_unidentified_ = false;        // the claim named no participant when it joined
  std::optional<MonoTime> try_ends_at_;  // set once the answer is that the command would have to wait
  OutageTracker outage_;
  Silence silence_;
  ProgressReporter progress_;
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
    if (auto message = progress_.take_due(now.mono)) state_.note(std::move(*message), Topic::waiting);
    state_.step.wake_at = earlier(earlier(deadlines().next(), slot_.due()), progress_.next());
  }
  return std::exchange(state_.step, {});
}

// ---- events

void WaitMachine::Impl::on_event(const MachineEvent& event) {
  if (const auto* received = std::get_if<ResponseReceived>(&event)) return on_response(*received);
  if (const auto update = state_.on_watch_event(watch_.tracker(), event)) {
    if (warning_until_) return;  // the wait has already succeeded
    if (!update->object) return on_absence(AbsenceTimer::Kind::missing);
    state_.delay.reset();
    return on_object(update->object);
  }
  if (const auto* signalled = std::get_if<Signalled>(&event)) finish(join_.end_by_signal(signalled->signal, request_));
}

void WaitMachine::Impl::on_response(const ResponseReceived& event) {
  const auto sent = slot_.take(event.id);
  if (!sent) return;
  const bool is_primitive = sent->op == Operation::get_primitive;
  const std::string operation =
      is_primitive ? watch_.describe_operation(request_) : describe_operation(sent->op, *request_.join);
  const Result<json> response = kube::parse_response(event.response, operation);
  if (response) {
    state_.delay.reset();
    outage_.end();
  } else if (sent->op != Operation::refresh && is_retryable(response.error().code)) {
    // A failed poll of the claim is not an outage: it is not retried, and the next poll comes at its usual time.
    outage_.begin(state_.now.mono, response.error());
  }
  if (is_primitive) return on_primitive(response);
  if (sent->op == Operation::refresh) return on_claim_polled(response);
  on_claim(sent->op, response);
}

// ---- the primitive

void WaitMachine::Impl::on_primitive(const Result<json>& response) {
  const MonoTime now = state_.now.mono;
  if (!watch_.tracker().is_allowed()) watch_.tracker().plan_poll(now);
  if (!response) {
    const Error& error = response.error();
    if (error.code == Errc::not_found) return on_absence(AbsenceTimer::Kind::missing);
    if (error.code == Errc::forbidden && watch_.may_list()) {
      watch_.forbid_list();
      return slot_.plan(Operation::get_primitive, now);
    }
    if (!is_retryable(error.code)) return fail(error);
    return state_.plan(slot_, {Operation::get_primitive, error});
  }
  const json* found = watch_.on_response(*response);
  if (found == nullptr) return on_absence(AbsenceTimer::Kind::missing);
  on_object(std::make_shared<const json>(*found));
  // If a poll has found the claim deleted although the primitive still exists, somebody has deleted only the claim.
  if (!claim_gone_ || finished_) return;
  finish(ExitCode::failed,
         fmt::format("somebody deleted the claim {} while it waited for {}: run the same command to join again",
                     kube::to_string(request_.join->claim), subject_of(request_)),
         {ErrorReason::claim_deleted});
}

void WaitMachine::Impl::on_object(std::shared_ptr<const json> object) {
  if (const auto seen = primitive_.update(std::move(object), request_); !seen) return fail(seen.error());
  if (primitive_.is_replaced())
    return finish(ExitCode::no_such_object,
                  fmt::format("{} was deleted and created again {}", subject_of(request_), while_waiting(request_)));
  if (!primitive_.meta().deleting) {
    // The time without a primitive does not count against reply_timeout.
    if (absence_.is_absent()) state_.reply_timer_start = state_.now.mono;
    absence_.end();
  }
  progress_.clear();
  outcome_.phase = kube::text_at(primitive_.object(), "status.phase");
  outcome_.phase_message = primitive_.verdict().message;
  if (auto problem = find_round_problem(request_, primitive_.object()))
    return finish(ExitCode::usage, std::move(*problem));
  if (!has_to_join()) return evaluate();
  if (slot_.is_idle()) join();  // otherwise a request is already planned or in flight
}

void WaitMachine::Impl::on_absence(AbsenceTimer::Kind kind) {
  const std::string subject = subject_of(request_);
  if (primitive_.is_bound()) {  // the wait or join has begun on this object, so a new one would not do
    if (kind == AbsenceTimer::Kind::missing)
      return finish(ExitCode::no_such_object, fmt::format("{} was deleted {}", subject, while_waiting(request_)));
    return finish(ExitCode::no_such_object, subject + " is being deleted");
  }
  primitive_.forget();
  absence_.begin(state_.now.mono, kind);
  progress_.set(absence_.state(), absence_.waiting_message(subject) + request_.advice);
  if (tries_once()) try_ends_at_ = state_.now.mono;
  // A command that only joins has no watch, so it polls until the primitive exists.
  if (!request_.wait) slot_.plan(Operation::get_primitive, state_.now.mono + absence_.pause(state_.delay));
}

/// Ends the machine if the wait is over. Otherwise sets the progress message.
void WaitMachine::Impl::evaluate() {
  if (primitive_.is_served()) {
    outcome_.served = true;
    for (std::string& warning : early_open_warnings(request_, primitive_.object()))
      state_.note(std::move(warning), Topic::setup);
    return succeed();
  }
  if (primitive_.has_failed()) return finish(request_.failure, explain_failed_wait(request_, primitive_.verdict()));
  if (primitive_.meta().deleting) return on_absence(AbsenceTimer::Kind::being_deleted);
  primitive_.bind();
  const json& object = primitive_.object();
  if (!core::has_status(object)) {
    if (!silence_.since) silence_.since = state_.now.mono;
    return;
  }
  silence_.since.reset();
  if (tries_once()) return end_try_if_answered();
  WhyWaiting why = explain_wait(request_, object, primitive_.verdict());
  progress_.set(std::move(why.reason), std::move(why.message));
}

/// For --timeout 0, if the primitive's status says that the command would have to wait: schedules the timeout, unless
/// that status is older than the primitive's spec or than this join.
void WaitMachine::Impl::end_try_if_answered() {
  if (try_ends_at_ || !core::has_status(primitive_.object())) return;
  if (has_stale_phase(primitive_.object(), request_.kind->wait)) return;
  if (version_at_join_ == primitive_.meta().resource_version) return;
  const bool is_new_claim = join_.joined() && !join_.joined()->adopted;
  try_ends_at_ = state_.now.mono + (is_new_claim ? time_to_open : Duration{0});
}

// ---- the claim

/// Plans the first API request for the claim, unless the primitive has failed or is being deleted.
void WaitMachine::Impl::join() {
  if (primitive_.has_failed())
    return finish(ExitCode::refused, explain_failed_wait(request_, primitive_.verdict()) + "; nothing was created");
  const std::string& failed_phase = request_.kind->wait.failed_phase;
  const bool is_in_failed_phase = !failed_phase.empty() && outcome_.phase == failed_phase;
  if (is_in_failed_phase) return evaluate();  // only a later round has failed, so there is nothing to join
  if (primitive_.meta().deleting) return on_absence(AbsenceTimer::Kind::being_deleted);
  slot_.plan(join_.begin(request_, primitive_.meta()), state_.now.mono);
}

void WaitMachine::Impl::on_claim(Operation op, const Result<json>& response) {
  // This error does not say what remains of the claim, unlike the result of JoinStage::end_by_error().
  if (op == Operation::create && !response && response.error().code == Errc::conflict)
    return finish(ExitCode::refused, message_with_advice(response.error()), response.error().cause);
  JoinStage::Next next = join_.on_response(op, response, request_, primitive_.meta());
  if (auto* end = std::get_if<WaitEnd>(&next)) return finish(std::move(*end));
  if (const auto* claim = std::get_if<OwnClaim>(&next)) return finish_join(claim->view);
  const auto& follow_up = std::get<NextOperation>(next);
  if (follow_up.op == Operation::get_primitive) {  // the primitive may have been replaced since we read it
    primitive_.unbind();
    watch_.forget();
  }
  state_.plan(slot_, follow_up);
}

/// Handles the claim that `join_` has created or adopted. Succeeds at once, or begins to poll the claim.
void WaitMachine::Impl::finish_join(const ClaimSnapshot& view) {
  if (!join_.joined()) return finish(ExitCode::refused, explain_refused_join(request_, view), view.cause());
  const bool adopted = join_.joined()->adopted;
  // A claim for a later round may not change the primitive's status, so the machine does not wait for such a change.
  if (!adopted && !is_later_round(request_, primitive_.object())) version_at_join_ = primitive_.meta().resource_version;
  was_unidentified_ = view.claim.participant.empty();
  if (primitive_.is_served()) {
    // An open primitive warns only about a new claim that is late.
    may_be_warned_ = !adopted && view.claim.spec.is_late;
  } else {
    // A primitive that has not opened may also warn about an adopted claim that waits.
    may_be_warned_ = !adopted || request_.wait;
  }
  note_warning(view);
  if (!request_.wait && is_certain_to_count(view, request_, primitive_.is_served())) return succeed();
  joined_.begin(state_.now.mono);
  if (request_.wait) evaluate();
}

/// Prints the operator's warning once, when it has evaluated the claim.
void WaitMachine::Impl::note_warning(const ClaimSnapshot& view) {
  if (!may_be_warned_) return;
  const bool is_late = view.claim.spec.is_late;
  // The operator has evaluated a late claim when the claim has the condition Served, and any other claim when it
  // counts.
  if (is_late && view.claim.status.served.empty()) return;
  if (!is_late && !is_certain_to_count(view, request_, /*served=*/false)) return;
  may_be_warned_ = false;
  if (auto warning = find_join_warning(request_, view.claim)) state_.note(std::move(*warning), Topic::setup);
}

void WaitMachine::Impl::on_claim_polled(const Result<json>& response) {
  const Result<ClaimSnapshot> view =
      response ? parse_claim_snapshot(*response, *request_.kind) : std::unexpected(response.error());
  if (view) note_warning(*view);
  // The wait has already succeeded, and the machine polls only for a warning.
  if (warning_until_) {
    if (!view || !may_be_warned_) return finish(ExitCode::done, {});
    return slot_.plan(Operation::refresh, state_.now.mono + warning_pause);
  }
  // A participant that joins again changes no status of the primitive, but the operator identifies it on the claim.
  if (tries_once() && view && was_unidentified_ && !view->claim.participant.empty()) {
    version_at_join_.reset();
    end_try_if_answered();
  }
  JoinedClaim::Next next = joined_.on_poll(response, request_, primitive_.is_served(), state_.now.mono);
  if (auto* end = std::get_if<WaitEnd>(&next)) return finish(std::move(*end));
  if (auto* note = std::get_if<std::string>(&next)) return state_.note(std::move(*note));
  if (!std::holds_alternative<JoinedClaim::Gone>(next)) return;
  // The garbage collector also deletes the claim with its primitive. Read the primitive to learn which was deleted.
  claim_gone_ = true;
  watch_.tracker().drop();
  slot_.plan(Operation::get_primitive, state_.now.mono);
}

// ---- time

Deadlines<WaitMachine::Impl::Due> WaitMachine::Impl::deadlines() const {
  Deadlines<Due> all;
  if (finished_) return all;
  all.add(warning_until_, Due::no_warning);
  if (warning_until_) return all;
  const MachineSettings& settings = state_.settings;
  if (!request_.wait) all.add(absence_.until(), Due::absence_over);  // a wait is limited only by --timeout
  all.add(earlier(settings.deadline, try_ends_at_), Due::timeout);
  // reply_timeout limits a command that expects a prompt answer, if none of the deadlines above applies to it.
  const bool waits = request_.wait && !tries_once();
  const bool has_reply_timeout = !waits && !absence_.is_absent() && !settings.deadline && !try_ends_at_;
  if (has_reply_timeout) all.add(state_.reply_timer_start + settings.reply_timeout, Due::no_reply);
  all.add(outage_.next(), Due::outage);
  if (silence_.since && !silence_.is_noted) all.add(*silence_.since + settings.reply_timeout, Due::silence);
  if (slot_.is_idle()) all.add(joined_.poll_at(), Due::poll_claim);
  return all;
}

void WaitMachine::Impl::on_due(Due due) {
  const MachineSettings& settings = state_.settings;
  switch (due) {
    case Due::absence_over:
      return finish(ExitCode::no_such_object, absence_.timeout_message(subject_of(request_)), cause_of_delay());
    case Due::timeout:
      return finish(ExitCode::timed_out,
                    fmt::format("timed out after {} {}{}",
                                kube::to_string(settings.deadline.value_or(state_.started) - state_.started),
                                while_waiting(request_), explain_delay()),
                    cause_of_delay());
    case Due::no_reply:
      return finish(ExitCode::unreachable,
                    fmt::format("no answer within {}{}", kube::to_string(settings.reply_timeout), explain_delay()),
                    cause_of_delay());
    case Due::outage: return state_.note(outage_.take_due(state_.now.mono).value_or(std::string{}), Topic::retry);
    case Due::silence:
      silence_.is_noted = true;
      return state_.note("no operator has answered yet: is `konductor` running? Still waiting for " +
                         subject_of(request_));
    case Due::no_warning: return finish(ExitCode::done, {});
    case Due::poll_claim: return slot_.plan(Operation::refresh, state_.now.mono);
  }
}

// ---- what to send

/// Keeps the primitive under watch if the command waits, and then sends the planned request if it is due.
void WaitMachine::Impl::send_due() {
  WatchTracker& tracker = watch_.tracker();
  if (slot_.is_idle() && request_.wait && !tracker.is_running()) {
    if (watch_.needs_poll()) {
      slot_.plan(Operation::get_primitive, tracker.poll_at());
    } else {
      state_.watch(tracker, request_.kind->primitive_resource(), request_.primitive, watch_.take_version());
    }
  }
  state_.send_due(slot_, state_.settings.request_timeout, [this](Operation op) { return compose_request(op); });
}

/// Is called at the moment of sending, and also changes the state: a read of the primitive drops the running watch, and
/// a create binds the primitive.
kube::Request WaitMachine::Impl::compose_request(Operation op) {
  if (op == Operation::get_primitive) {
    watch_.tracker().drop();  // the running watch could deliver a state older than the response
    return watch_.compose_poll(request_);
  }
  if (op == Operation::create) primitive_.bind();
  return join_.compose_request(op, request_, primitive_.meta(), primitive_.is_served(), state_.now.server);
}

// ---- the end

/// Returns the end of a message: ": REASON; WHAT HAS BECOME OF THE CLAIM".
std::string WaitMachine::Impl::explain_delay() const {
  const std::string why = reason_for_delay();
  if (why.empty()) return join_.what_stays(request_);
  return ": " + why + join_.what_stays(request_);
}

std::string WaitMachine::Impl::reason_for_delay() const {
  if (outage_.error()) return outage_.error()->detail;
  if (!primitive_.exists() && absence_.is_absent()) return "it " + absence_.state();
  if (!primitive_.exists() || has_to_join()) return "no answer from " + state_.settings.server_description;
  if (!request_.wait) return "no operator has identified this Pod's participant yet: is `konductor` running?";
  if (!core::has_status(primitive_.object())) return "no operator has answered yet";
  if (tries_once() && !try_ends_at_ && version_at_join_) return "no operator has counted the claim yet";
  if (const auto problem = find_readiness_problem(primitive_.object())) return "it is not ready: " + *problem;
  return primitive_.verdict().message;
}

/// Ends the machine with success. If the operator may still warn about the claim, waits up to warning_timeout for that.
void WaitMachine::Impl::succeed() {
  if (!request_.awaits_warning || !may_be_warned_ || claim_gone_) return finish(ExitCode::done, {});
  warning_until_ = earlier(state_.now.mono + warning_timeout, state_.settings.deadline);
  slot_.clear();
  slot_.plan(Operation::refresh, state_.now.mono);
}

void WaitMachine::Impl::finish(ExitCode code, std::string message, ErrorCause cause) {
  outcome_.code = code;
  outcome_.message = std::move(message);
  outcome_.cause = std::move(cause);
  outcome_.joined = join_.joined();
  state_.step.finish = outcome_;
  finished_ = true;
}

}  // namespace konductor::kondctl
