#include "kondctl/protocol/wait/remote_join_machine.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/machine/absence.hpp"
#include "kondctl/protocol/machine/advice.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/wait/joined_claim.hpp"
#include "kondctl/protocol/wait/wait_messages.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::kondctl {

using nlohmann::json;

namespace {

constexpr Duration shortest_pause = std::chrono::milliseconds{50};
constexpr Duration most_between_looks = std::chrono::seconds{1};

}  // namespace

RemoteJoinMachine::RemoteJoinMachine(WaitRequest request, const MachineSettings& settings, MonoTime started)
    : request_(std::move(request)), state_(settings, started), pause_(shortest_pause), turn_(settings, started) {
  slot_.plan(ClaimCreator::first(*request_.join), started);
}

WaitStep RemoteJoinMachine::resume(const MachineEvent& event, Now now) {
  if (finished_) return {};
  state_.begin(now);
  if (const auto* answered = std::get_if<ResponseReceived>(&event)) on_response(*answered);
  if (const auto news = state_.follow(turn_, event))
    on_look(news->object ? Result<json>(boost::system::in_place_value, *news->object)
                         : Result<json>(Error{Errc::not_found, "it was deleted", 0}));
  if (const auto* signalled = std::get_if<Signalled>(&event)) {
    const bool terminate = signalled->signal == Signal::terminate;
    finish(terminate ? ExitCode::terminated : ExitCode::interrupted,
           (terminate ? "terminated " : "interrupted ") + while_waiting(request_) + what_stays_now());
  }
  if (const auto end = until(); !finished_ && end && now.mono >= *end) give_up();
  if (!finished_) {
    if (counts_) follow();
    state_.send_due(slot_, state_.settings.request_time, [this](Operation op) { return compose_request(op); });
    state_.step.wake_at = earlier(until(), slot_.due());
  }
  return std::exchange(state_.step, {});
}

// ---- answers

void RemoteJoinMachine::on_response(const ResponseReceived& event) {
  const auto asked = slot_.take(event.id);
  if (!asked) return;
  const Result<json> answer = kube::parse_response(event.answer, describe_operation(asked->op, *request_.join));
  problem_ = answer ? std::string{} : answer.error().detail;
  if (answer) state_.delay.reset();
  if (asked->op == Operation::refresh) return on_look(answer);
  on_claim(asked->op, answer);
}

void RemoteJoinMachine::on_claim(Operation asked, const Result<json>& answer) {
  const auto judge_it = [this](const json& object, const ClaimSnapshot& view) {
    return evaluate_participant(object, view, request_, {});
  };
  ClaimCreator::Next next = establishing_.on_response(asked, answer, *request_.join, judge_it);
  if (const auto* claim = std::get_if<EstablishedClaim>(&next)) {
    const bool adopted = claim->origin == EstablishedClaim::Origin::adopted;
    outcome_.joined =
        WaitOutcome::Joined{claim->view.claim.metadata.uid, adopted, claim->view.claim.metadata.name.name};
    return observe(claim->view, {});
  }
  if (const auto* op = std::get_if<NextOperation>(&next)) return state_.plan(slot_, *op);
  if (const auto* refused = std::get_if<ClaimCreator::Refused>(&next)) return finish(refused->code, refused->message);
  const auto& failed = std::get<ClaimCreator::Failed>(next);
  if (!is_retryable(failed.error.code)) return fail(failed.error);
  state_.plan(slot_, {failed.next, failed.error});
}

void RemoteJoinMachine::on_look(const Result<json>& answer) {
  const Result<ClaimSnapshot> view = answer ? parse_claim_snapshot(*answer, *request_.kind) : answer.error();
  if (view) return observe(*view, why_unresolved(*answer));
  if (is_retryable(view.error().code)) return state_.plan(slot_, {Operation::refresh, view.error()});
  if (view.error().code != Errc::not_found) return fail(view.error());
  // The operator deletes a claim that an earlier primitive of this name has counted.
  const bool was_old = outcome_.joined->adopted;
  outcome_.joined.reset();
  turn_.drop();
  counts_ = false;
  if (was_old) return slot_.plan(Operation::create, state_.now.mono);
  finish(ExitCode::no_such_object, "the claim " + kube::to_string(request_.join->claim) + " was deleted " +
                                       while_waiting(request_) + ", directly or together with the " +
                                       request_.kind->names.singular);
}

/// Ends the machine if the claim counts or was refused. Otherwise plans the next look at it.
void RemoteJoinMachine::observe(const ClaimSnapshot& view, const std::string& unresolved) {
  if (core::is_terminal(view.claim.status.phase)) {
    const ClaimOutcome refused = decided_against(*request_.join, view);
    outcome_.joined.reset();
    return finish(refused.code, refused.message, view.cause());
  }
  // The operator writes the UID of the primitive before that counts the claim.
  const bool counts = !view.claim.status.bound_uid.empty();
  if (std::string warning = warning_about(request_, view.claim);
      !warning.empty() && warning != warned_ && !outcome_.joined->adopted) {
    warned_ = warning;
    state_.note(std::move(warning), Topic::setup);
  }
  if (counts && is_certain(view, request_, false)) return request_.wait ? await(view) : finish(ExitCode::done, {});
  if (counts && !unresolved.empty()) {
    return finish(ExitCode::refused, subject_of(request_) + " does not count this Pod: " + unresolved,
                  {ErrorReason::pod_not_found});
  }
  slot_.plan(Operation::refresh, state_.now.mono + pause_);
  pause_ = std::min(pause_ * 2, most_between_looks);
}

/// The claim counts. Ends the machine if the claim says how the primitive has decided.
void RemoteJoinMachine::await(const ClaimSnapshot& view) {
  if (!std::exchange(counts_, true))
    state_.note("waiting for " + subject_of(request_) + ", which counts this claim", Topic::waiting);
  if (!turn_.runs()) version_ = view.claim.metadata.resource_version;
  if (!turn_.is_allowed()) turn_.plan_look(state_.now.mono);
  if (view.claim.status.served.empty()) return;
  const core::WaitDeclaration& wait = request_.kind->wait;
  outcome_.served = view.claim.status.served == "True";
  outcome_.phase = outcome_.served ? wait.open_phase : wait.failed_phase;
  outcome_.phase_message = view.verdict;
  if (outcome_.served) return finish(ExitCode::done, {});
  finish(request_.failure, why_failed(request_, {core::WaitVerdict::Kind::failed, view.verdict}) + what_stays_now());
}

/// Watches the claim. Looks at it after a watch has ended, or again and again if watches are forbidden.
void RemoteJoinMachine::follow() {
  if (turn_.runs() || !slot_.is_idle()) return;
  if (version_.empty() || !turn_.is_allowed()) return slot_.plan(Operation::refresh, turn_.look_at());
  state_.watch(turn_, request_.kind->claim_resource(), request_.join->claim, std::exchange(version_, {}));
}

// ---- time

/// If the primitive is not available, the operator refuses the claim only after Absence::longest.
std::optional<MonoTime> RemoteJoinMachine::until() const {
  const MachineSettings& settings = state_.settings;
  if (settings.deadline || counts_) return settings.deadline;
  return state_.started + Absence::longest + settings.patience;
}

void RemoteJoinMachine::give_up() {
  const std::string silent = counts_           ? "it is not " + request_.kind->wait.open_phase + " yet"
                             : outcome_.joined ? "no operator has counted the claim yet: is `konductor` running?"
                                               : "no answer from " + state_.settings.server_description;
  const std::string why = ": " + (problem_.empty() ? silent : problem_) + what_stays_now();
  const std::string time = kube::to_string(until().value_or(state_.now.mono) - state_.started);
  if (state_.settings.deadline) {
    return finish(ExitCode::timed_out, "timed out after " + time + " " + while_waiting(request_) + why);
  }
  finish(ExitCode::unreachable, "no answer within " + time + why);
}

kube::Request RemoteJoinMachine::compose_request(Operation op) {
  const ClaimRequest& claim = *request_.join;
  if (op != Operation::create) return establishing_.request_for(op, claim);
  const kube::WallTime requested_at = establishing_.stamp(state_.now.server);
  return kube::strict(
      kube::create(request_.kind->claim_resource(), claim.claim.ns, compose_joining(claim, {}, requested_at)));
}

// ---- the end

std::string RemoteJoinMachine::what_stays_now() const {
  const bool perhaps = establishing_.may_have_created() || (slot_.in_flight() && slot_.is_for(Operation::create));
  return what_stays(request_, outcome_.joined.has_value(), perhaps);
}

void RemoteJoinMachine::fail(const Error& error) {
  // A new object cannot conflict with an older state. So the conflict comes from elsewhere, for example from a quota.
  const ExitCode code = error.code == Errc::conflict ? ExitCode::refused : exit_code_for(error);
  const bool known = establishing_.may_have_created() || outcome_.joined;
  const std::string why = message_with_advice(error, *request_.kind, request_.join->claim.ns);
  finish(code, why + (known ? what_stays_now() : std::string{}), error.cause);
}

void RemoteJoinMachine::finish(ExitCode code, std::string message, ErrorCause cause) {
  outcome_.code = code;
  outcome_.message = std::move(message);
  outcome_.cause = std::move(cause);
  state_.step.finish = outcome_;
  finished_ = true;
}

}  // namespace konductor::kondctl
