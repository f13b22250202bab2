#include "kondctl/protocol/acquire/claim_machine.hpp"

#include "kondctl/protocol/acquire/claim_context.hpp"
#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/acquire/grant_wait.hpp"
#include "kondctl/protocol/acquire/standby.hpp"
#include "kondctl/protocol/acquire/withdrawal.hpp"
#include "kondctl/protocol/create/claim_creator.hpp"
#include "kondctl/protocol/create/claim_host.hpp"
#include "kondctl/protocol/machine/absence.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

namespace {

using nlohmann::json;

// Without --wait the machine normally ends within its patience. It keeps this part of it to withdraw the claim.
constexpr Duration withdrawal_reserve = std::chrono::milliseconds{500};

/// Returns how long the machine waits for a reply before it gives up. With --wait it does not give up then, but tells
/// the user that no operator has replied.
constexpr Duration until_silence(Duration patience) {
  return patience - withdrawal_reserve;
}

/// Returns after what time the machine looks at the primitive again, which may say why no operator has replied.
constexpr Duration until_second_look(Duration patience) {
  return patience - 2 * withdrawal_reserve;
}

bool was_lost(const core::Claim& claim) {
  const core::Phase phase = claim.status.phase;
  return claim.status.token != 0 && (phase == core::Phase::expired || phase == core::Phase::revoked);
}

constexpr const char* truncate_path = "spec.truncate";

/// Returns whether the kind has denied a claim for its length, and can accept it with the longest time that it allows.
bool is_truncatable(const core::Claim& claim, const core::KindDeclaration& kind) {
  return claim.status.phase == core::Phase::denied && claim.status.reason.ends_with("TooLong") &&
         std::ranges::count(kind.claim_fields, truncate_path, &core::FieldDeclaration::path) > 0;
}

/// Decides how an existing claim with the wished name can be used.
ExistingClaim judge(const json& object, const ClaimSnapshot& view, const ClaimRequest& request) {
  using Use = ExistingClaim::Use;
  const core::Claim& claim = view.claim;
  if (core::is_terminal(claim.status.phase)) return {Use::replace, {}, {}};
  const std::string other = other_container(object, request.container);
  if (!other.empty()) {
    return {Use::refuse, ExitCode::usage,
            fmt::format("the claim {} belongs to the container {} of this Pod: use --slot NAME to give each container "
                        "its own claim",
                        kube::to_string(claim.metadata.name), other)};
  }
  if (request.counts_once) return {Use::adopt, {}, {}};  // its name is random, so this process has made it
  // An earlier process may have used this grant. A crash then wastes a start, and never adds one.
  if (claim.is_used_up()) return {Use::replace, {}, {}};
  const std::string differs = difference(object, request);
  if (differs.empty()) return {Use::adopt, {}, {}};
  if (!core::holds(claim.status.phase)) return {Use::replace, {}, {}};
  return {Use::refuse, ExitCode::failed,
          fmt::format("this holder already holds {} with claim {}, which has a different {}: release that claim first, "
                      "or use another --slot or --holder",
                      subject_of(request), claim.metadata.name.name, differs)};
}

}  // namespace

class ClaimMachine::Impl {
 public:
  Impl(ClaimRequest request, ClaimSettings settings, MonoTime started)
      : context_(std::move(request), std::move(settings), started),
        absence_(context_.settings),
        standby_(context_),
        waiting_(context_) {
    slot_.plan(Operation::look_up, started);
    if (!context_.request.crosses_namespaces()) return;
    context_.assume_primitive();
    stage_ = Stage::establishing;
    slot_.plan(ClaimCreator::first(context_.request), started);
  }

  ClaimStep resume(const MachineEvent& event, Now now);
  void confirm(std::vector<std::string> enclosing);
  [[nodiscard]] ClaimStanding standing() const;

 private:
  enum class Stage {
    looking_up,    // until the primitive exists; not if it is in another namespace
    establishing,  // until the claim exists, and is not in use on another host
    waiting,       // until the claim is granted or has ended
    withdrawing,   // until the claim is gone
    finished
  };
  enum class Due { withdrawal_over, absence_over, timeout, second_look, silence, trace_gone };

  void on_signal(Signal signal);
  void on_response(const ResponseReceived& event);
  void on_primitive(const Result<json>& answer);
  void on_absence(Absence::Kind kind);
  void on_claim(const RequestSlot::Sent& asked, const Result<json>& answer);
  void advance(GrantWait::Next next);

  [[nodiscard]] Deadlines<Due> deadlines() const;
  void on_due(Due due);
  void send_due();
  kube::Request compose_request(Operation op);

  void add_cause(ClaimOutcome& outcome) const;
  void give_up(ClaimOutcome verdict);
  void fail(const Error& error);
  void finish(ClaimOutcome outcome);
  /// Returns the claim that waits, or null.
  [[nodiscard]] const ClaimSnapshot* view() const { return stage_ == Stage::waiting ? &waiting_.view() : nullptr; }

  ClaimContext context_;
  Stage stage_ = Stage::looking_up;
  RequestSlot slot_;  // for all stages but `waiting`, which has its own
  Absence absence_;   // lasts while the primitive does not exist
  ClaimCreator establishing_;
  Standby standby_;
  GrantWait waiting_;
  Withdrawal withdrawal_;
  // Only with counts_once, after a create without an answer: when the operator may have granted and deleted the claim.
  std::optional<MonoTime> trace_gone_at_;
  std::optional<ClaimOutcome> too_long_;  // the denial after which the machine has asked again with spec.truncate
  bool said_silent_ = false;
  bool was_signalled_ = false;
};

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

ClaimStanding ClaimMachine::standing() const {
  return impl_->standing();
}

void ClaimMachine::Impl::confirm(std::vector<std::string> enclosing) {
  context_.request.enclosing = std::move(enclosing);
  // If a reserved claim has to be made again, the new one must be reserved too.
  if (context_.request.intent == core::Intent::announce) context_.request.intent = core::Intent::acquire;
  if (stage_ == Stage::waiting) waiting_.confirm();
}

ClaimStanding ClaimMachine::Impl::standing() const {
  ClaimStanding standing{.is_withdrawn = stage_ == Stage::withdrawing, .work = context_.request.work};
  if (view() == nullptr) return standing;
  standing.uid = view()->claim.metadata.uid;
  const auto& status = view()->claim.status;
  standing.is_queued = view()->has_status && status.phase == core::Phase::pending && !status.is_reserved;
  if (status.is_reserved)
    standing.reservation =
        waiting_.is_confirmed() ? core::ReservationState::confirmed : core::ReservationState::reserved;
  return standing;
}

ClaimStep ClaimMachine::Impl::resume(const MachineEvent& event, Now now) {
  if (stage_ == Stage::finished) return {};
  context_.begin(now);
  if (const auto* signalled = std::get_if<Signalled>(&event)) {
    on_signal(signalled->signal);
  } else if (stage_ == Stage::waiting) {
    advance(waiting_.resume(event));
  } else if (const auto* answered = std::get_if<ResponseReceived>(&event)) {
    on_response(*answered);
  } else {
    standby_.follow(event);
  }
  while (const auto due = deadlines().due(now.mono)) on_due(*due);
  if (stage_ != Stage::finished) {
    send_due();
    if (stage_ == Stage::waiting) waiting_.tell_progress();
    standby_.tell_progress();
    const auto next = stage_ == Stage::waiting ? waiting_.wake_at() : earlier(slot_.due(), standby_.wake_at());
    context_.step.wake_at = earlier(deadlines().next(), next);
  }
  context_.step.claim_name = context_.request.claim.name;
  return std::exchange(context_.step, {});
}

// ---- until the claim exists

void ClaimMachine::Impl::on_response(const ResponseReceived& event) {
  const auto asked = slot_.take(event.id);
  if (!asked) return;
  const Result<json> answer = context_.read(event, asked->op);
  if (stage_ == Stage::looking_up) return on_primitive(answer);
  if (stage_ == Stage::establishing) return on_claim(*asked, answer);
  const auto next = withdrawal_.on_response(asked->op, answer, context_.request, establishing_);
  if (!next) return finish(withdrawal_.outcome(context_.request));
  // Another process of this holder may have found the claim, and use it. The driver checks that by this UID, and then
  // does not delete the claim.
  if (answer) context_.step.claim = withdrawal_.uid();
  context_.plan(slot_, *next);
}

void ClaimMachine::Impl::on_primitive(const Result<json>& answer) {
  if (!answer) {
    if (answer.error().code == Errc::not_found) return on_absence(Absence::Kind::missing);
    if (!is_retryable(answer.error().code)) return fail(answer.error());
    return context_.retry(slot_, Operation::look_up, answer.error());
  }
  auto primitive = core::parse_primitive(std::make_shared<const json>(*answer));
  if (!primitive) return fail(primitive.error());
  if (primitive->deleting) return on_absence(Absence::Kind::being_deleted);
  if (absence_.lasts()) context_.patient_from = context_.now.mono;
  absence_.end();
  context_.not_ready = why_not_ready(*answer);
  const ClaimRequest& request = context_.request;
  if (request.wait && !context_.not_ready.empty()) context_.note_waiting(why_silent(context_) + "; waiting");
  const Duration most{primitive->ttl};
  if (request.ttl && most > Duration{0} && *request.ttl > most) {
    context_.note(fmt::format("asked for a ttl of {}, got {}: spec.ttl of {} is the limit",
                              kube::to_string(*request.ttl), kube::to_string(most), subject_of(request)),
                  Topic::setup);
  }
  context_.primitive = std::move(*primitive);
  context_.primitive_read_at = context_.now.mono;
  stage_ = Stage::establishing;
  slot_.plan(ClaimCreator::first(request), context_.now.mono);
}

void ClaimMachine::Impl::on_absence(Absence::Kind kind) {
  const std::string subject = subject_of(context_.request);
  const bool is_new = absence_.begin(context_.now.mono, kind);
  if (!context_.request.wait) return finish({ExitCode::no_such_object, subject + " " + absence_.state(), std::nullopt});
  if (is_new) context_.note_waiting(absence_.announcement(subject));
  slot_.plan(Operation::look_up, context_.now.mono + absence_.pause(context_.delay));
}

void ClaimMachine::Impl::on_claim(const RequestSlot::Sent& asked, const Result<json>& answer) {
  ClaimRequest& request = context_.request;
  // The CRDs of an earlier release refuse spec.lifetime. They know only the lifetime TTL, so the field can be left out.
  if (asked.op == Operation::create && !answer && request.lifetime == core::ClaimLifetime::ttl &&
      lacks_lifetime(answer.error())) {
    request.lifetime = core::ClaimLifetime::unspecified;
    return slot_.plan(Operation::create, context_.now.mono);
  }
  if (asked.op == Operation::inspect && answer && is_used_on_other_host(*answer, request)) {
    if (request.wait) return standby_.on_claim(*answer);
    return finish(not_available_now(request, ": " + used_on_other_host(*answer, request)));
  }
  const bool finds_own_claim = asked.op == Operation::inspect && context_.used_elsewhere.empty();
  if (answer || answer.error().code == Errc::not_found) standby_.end();
  const auto judge_it = [&request](const json& object, const ClaimSnapshot& view) {
    return judge(object, view, request);
  };
  ClaimCreator::Next next = establishing_.on_response(asked.op, answer, request, judge_it);
  if (const auto* claim = std::get_if<EstablishedClaim>(&next)) {
    stage_ = Stage::waiting;
    trace_gone_at_.reset();
    // Work that asks again must not count as newer than the work that came meanwhile.
    if (request.work.created == 0) request.work.created = claim->view.claim.spec.requested_at;
    return advance(waiting_.begin(*claim, asked.at));
  }
  if (const auto* op = std::get_if<NextOperation>(&next)) {
    if (op->op == Operation::remove) context_.step.claim = establishing_.old().metadata.uid;
    if (op->op == Operation::remove && finds_own_claim && was_lost(establishing_.old()))
      context_.note("this holder has lost its earlier claim on " + subject_of(request) +
                    ", so others may have held it since; asking again");
    return context_.plan(slot_, *op);
  }
  if (auto* refused = std::get_if<ClaimCreator::Refused>(&next)) {
    return finish({refused->code, std::move(refused->message), std::nullopt});
  }
  const auto& failed = std::get<ClaimCreator::Failed>(next);
  if (!is_retryable(failed.error.code)) return fail(failed.error);
  if (request.counts_once && !trace_gone_at_ && asked.op == Operation::create &&
      failed.error.code != Errc::too_many_requests)
    trace_gone_at_ = asked.at + 2 * Duration{request.kind->use_within} - withdrawal_reserve;
  context_.retry(slot_, failed.next, failed.error);
}

void ClaimMachine::Impl::advance(GrantWait::Next next) {
  ClaimRequest& request = context_.request;
  const auto* given_up = std::get_if<GrantWait::GiveUp>(&next);
  const auto* verdict = given_up != nullptr ? &given_up->verdict : std::get_if<ClaimOutcome>(&next);
  // Only this second claim has the field, because CRDs and operators of earlier releases refuse it.
  if (verdict != nullptr && request.may_truncate && !too_long_ &&
      is_truncatable(waiting_.view().claim, *request.kind)) {
    too_long_ = *verdict;
    request.fields.push_back({truncate_path, "true"});
    next = GrantWait::AskAgain{};
  }
  if (std::holds_alternative<GrantWait::AskAgain>(next)) {
    waiting_.end();
    stage_ = Stage::establishing;
    slot_.plan(establishing_.replace(waiting_.view().claim), context_.now.mono);
  }
  if (auto* end = std::get_if<GrantWait::GiveUp>(&next)) give_up(std::move(end->verdict));
  if (auto* outcome = std::get_if<ClaimOutcome>(&next)) finish(std::move(*outcome));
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
  all.add(trace_gone_at_, Due::trace_gone);
  const bool unanswered = stage_ == Stage::waiting && !waiting_.view().has_status;
  if (stage_ == Stage::waiting)
    all.add(waiting_.look_again_at(context_.patient_from + until_second_look(settings.patience)), Due::second_look);
  // Without --wait, a --timeout replaces the patience.
  const bool counts = context_.request.wait ? unanswered && !said_silent_ : !settings.deadline;
  if (counts) all.add(context_.patient_from + until_silence(settings.patience), Due::silence);
  return all;
}

void ClaimMachine::Impl::on_due(Due due) {
  switch (due) {
    case Due::withdrawal_over: return finish(withdrawal_.outcome(context_.request));
    case Due::absence_over:
      return finish({ExitCode::no_such_object, absence_.sentence(subject_of(context_.request)), std::nullopt});
    case Due::timeout: return give_up(timed_out(context_, view(), slot_.in_flight()));
    case Due::second_look: return waiting_.look_again();
    case Due::trace_gone: return give_up(out_of_patience(context_, nullptr));
    case Due::silence: break;
  }
  if (!context_.request.wait) return give_up(out_of_patience(context_, view()));
  said_silent_ = true;
  context_.note_waiting(why_silent(context_) + "; still waiting");
}

// ---- what to send

void ClaimMachine::Impl::send_due() {
  if (stage_ == Stage::waiting) return waiting_.send_due();
  if (const auto at = standby_.look_at(); at && slot_.is_idle()) slot_.plan(Operation::inspect, *at);
  Duration most = context_.settings.request_time;
  if (stage_ == Stage::withdrawing) most = std::min(most, withdrawal_.until() - context_.now.mono);
  context_.send_due(slot_, most, [this](Operation op) { return compose_request(op); });
}

kube::Request ClaimMachine::Impl::compose_request(Operation op) {
  const ClaimRequest& request = context_.request;
  const kube::Resource claims = request.kind->claim_resource();
  if (op == Operation::look_up) return kube::get(request.kind->primitive_resource(), request.primitive);
  if (op == Operation::create) {
    const kube::WallTime requested_at = establishing_.stamp(context_.now.server);
    return kube::strict(kube::create(claims, request.claim.ns, compose_claim(request, requested_at)));
  }
  if (op == Operation::withdraw) return kube::delete_object(claims, request.claim, {withdrawal_.uid(), {}});
  return establishing_.request_for(op, request);
}

// ---- the end

void ClaimMachine::Impl::on_signal(Signal signal) {
  const bool terminate = signal == Signal::terminate;
  const ExitCode code = terminate ? ExitCode::terminated : ExitCode::interrupted;
  const std::string words = terminate ? "terminated" : "interrupted";
  const ClaimRequest& request = context_.request;
  const bool is_second = std::exchange(was_signalled_, true);
  if (stage_ == Stage::withdrawing) {
    withdrawal_.end_with(code);
    if (is_second) finish(withdrawal_.outcome(request));
    return;
  }
  // After SIGTERM the container may be restarted in the same Pod. So the claim stays until the Pod ends, and keeps its
  // place in line.
  if (terminate && request.pod && context_.settings.stays_in_line && !request.kind->consumes()) {
    return finish({code,
                   fmt::format("{}; the claim {} stays until its Pod ends", words, kube::to_string(request.claim)),
                   std::nullopt});
  }
  give_up({code, words + " while waiting for " + subject_of(request), std::nullopt});
}

void ClaimMachine::Impl::fail(const Error& error) {
  const ClaimRequest& request = context_.request;
  give_up({.code = exit_code_for(error),
           .message = message_with_advice(error, *request.kind, request.claim.ns),
           .cause = error.cause});
}

/// Ends the machine with `verdict`, but first withdraws the claim if it exists or may exist.
/// Gives a failure without a cause of its own, such as a timeout, the cause of the wait.
void ClaimMachine::Impl::add_cause(ClaimOutcome& outcome) const {
  if (outcome.grant || outcome.cause.reason != ErrorReason::none) return;
  if (view() != nullptr) outcome.cause = view()->cause();
  if (absence_.lasts()) outcome.cause = {ErrorReason::primitive_not_found, context_.request.primitive.ns};
  if (context_.last_error) outcome.cause = context_.last_error->cause;
}

void ClaimMachine::Impl::give_up(ClaimOutcome verdict) {
  add_cause(verdict);
  const ClaimSnapshot* known = view();
  if (known != nullptr && waiting_.was_found_holding()) {
    verdict.message += "; " + what_stays(context_.request, *known);
    return finish(std::move(verdict));
  }
  const bool may_be_granted =
      known != nullptr ? !core::is_terminal(known->claim.status.phase)
                       : establishing_.may_have_created() || (slot_.in_flight() && slot_.is_for(Operation::create));
  if (context_.request.counts_once && may_be_granted) verdict.message += "; the units may have been counted";
  withdrawal_ = {verdict, known != nullptr ? known->claim.metadata.uid : std::string{},
                 context_.now.mono + withdrawal_timeout};
  stage_ = Stage::withdrawing;
  standby_.end();
  waiting_.end();
  slot_.drop_plan();
  if (slot_.is_for(Operation::create)) return;  // the answer will show whether there is a claim to withdraw
  slot_.clear();
  if (known == nullptr && !establishing_.may_have_created()) return finish(std::move(verdict));
  slot_.plan(known != nullptr ? Operation::withdraw : Operation::inspect, context_.now.mono);
}

void ClaimMachine::Impl::finish(ClaimOutcome outcome) {
  stage_ = Stage::finished;
  add_cause(outcome);
  if (too_long_ && !was_signalled_) {
    too_long_->message += outcome.grant ? "; the longest allowed time was accepted instead"
                                        : "; the request for the longest allowed time failed too: " + outcome.message;
    outcome = std::move(*too_long_);
  }
  if (outcome.grant) outcome.grant->claim = context_.request.claim.name;
  if (outcome.grant && !outcome.grant->is_used_up && waiting_.was_found_holding() && !context_.request.is_exclusive)
    context_.note(shared_claim_warning(context_.request));
  context_.step.finish = std::move(outcome);
}

}  // namespace konductor::kondctl
