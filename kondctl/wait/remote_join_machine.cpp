#include "kondctl/wait/remote_join_machine.hpp"

#include "kondctl/acquire/claim_words.hpp"
#include "kondctl/dialogue/absence.hpp"
#include "kondctl/dialogue/advice.hpp"
#include "kondctl/dialogue/deadlines.hpp"
#include "kondctl/wait/joined_claim.hpp"
#include "kondctl/wait/wait_words.hpp"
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

RemoteJoinMachine::RemoteJoinMachine(WaitWish wish, const DialogueSettings& settings, MonoTime started)
    : wish_(std::move(wish)), state_(settings, started), pause_(shortest_pause), turn_(settings, started) {
  slot_.plan(Establishing::first(*wish_.join), started);
}

WaitStep RemoteJoinMachine::resume(const DialogueEvent& event, Now now) {
  if (finished_) return {};
  state_.begin(now);
  if (const auto* answered = std::get_if<Answered>(&event)) on_answer(*answered);
  if (const auto news = state_.follow(turn_, event))
    on_look(news->object ? Result<json>(boost::system::in_place_value, *news->object)
                         : Result<json>(Error{Errc::not_found, "it was deleted", 0}));
  if (const auto* signalled = std::get_if<Signalled>(&event)) {
    const bool terminate = signalled->signal == Signal::terminate;
    finish(terminate ? ExitCode::terminated : ExitCode::interrupted,
           (terminate ? "terminated " : "interrupted ") + while_waiting(wish_) + what_stays_now());
  }
  if (const auto end = until(); !finished_ && end && now.mono >= *end) give_up();
  if (!finished_) {
    if (counts_) follow();
    state_.send_due(slot_, state_.settings.request_time, [this](Ask ask) { return compose_request(ask); });
    state_.step.wake_at = earlier(until(), slot_.due());
  }
  return std::exchange(state_.step, {});
}

// ---- answers

void RemoteJoinMachine::on_answer(const Answered& event) {
  const auto asked = slot_.take(event.id);
  if (!asked) return;
  const Result<json> answer = kube::parse_response(event.answer, doing(asked->ask, *wish_.join));
  problem_ = answer ? std::string{} : answer.error().detail;
  if (answer) state_.delay.reset();
  if (asked->ask == Ask::refresh) return on_look(answer);
  on_claim(asked->ask, answer);
}

void RemoteJoinMachine::on_claim(Ask asked, const Result<json>& answer) {
  const auto judge_it = [this](const json& object, const ClaimSnapshot& view) {
    return judge_participant(object, view, wish_, {});
  };
  Establishing::Next next = establishing_.on_answer(asked, answer, *wish_.join, judge_it);
  if (const auto* claim = std::get_if<EstablishedClaim>(&next)) {
    const bool adopted = claim->origin == EstablishedClaim::Origin::adopted;
    outcome_.joined =
        WaitOutcome::Joined{claim->view.claim.metadata.uid, adopted, claim->view.claim.metadata.name.name};
    return observe(claim->view, {});
  }
  if (const auto* ask = std::get_if<NextAsk>(&next)) return state_.plan(slot_, *ask);
  if (const auto* refused = std::get_if<Establishing::Refused>(&next)) return finish(refused->code, refused->message);
  const auto& failed = std::get<Establishing::Failed>(next);
  if (!is_retryable(failed.error.code)) return fail(failed.error);
  state_.plan(slot_, {failed.next, failed.error});
}

void RemoteJoinMachine::on_look(const Result<json>& answer) {
  const Result<ClaimSnapshot> view = answer ? view_of_claim(*answer, *wish_.kind) : answer.error();
  if (view) return observe(*view, why_unresolved(*answer));
  if (is_retryable(view.error().code)) return state_.plan(slot_, {Ask::refresh, view.error()});
  if (view.error().code != Errc::not_found) return fail(view.error());
  // The operator deletes a claim that an earlier primitive of this name has counted.
  const bool was_old = outcome_.joined->adopted;
  outcome_.joined.reset();
  turn_.drop();
  counts_ = false;
  if (was_old) return slot_.plan(Ask::create, state_.now.mono);
  finish(ExitCode::no_such_object, "the claim " + kube::to_string(wish_.join->claim) + " was deleted " +
                                       while_waiting(wish_) + ", directly or together with the " +
                                       wish_.kind->names.singular);
}

/// Ends the machine if the claim counts or was refused. Otherwise plans the next look at it.
void RemoteJoinMachine::observe(const ClaimSnapshot& view, const std::string& unresolved) {
  if (core::is_terminal(view.claim.status.phase)) {
    const ClaimOutcome refused = decided_against(*wish_.join, view);
    outcome_.joined.reset();
    return finish(refused.code, refused.message, view.cause());
  }
  // The operator writes the UID of the primitive before that counts the claim.
  const bool counts = !view.claim.status.bound_uid.empty();
  if (std::string warning = warning_about(wish_, view.claim);
      !warning.empty() && warning != warned_ && !outcome_.joined->adopted) {
    warned_ = warning;
    state_.note(std::move(warning), Topic::setup);
  }
  if (counts && is_certain(view, wish_, false)) return wish_.wait ? await(view) : finish(ExitCode::done, {});
  if (counts && !unresolved.empty()) {
    return finish(ExitCode::refused, subject_of(wish_) + " does not count this Pod: " + unresolved,
                  {ErrorReason::pod_not_found});
  }
  slot_.plan(Ask::refresh, state_.now.mono + pause_);
  pause_ = std::min(pause_ * 2, most_between_looks);
}

/// The claim counts. Ends the machine if the claim says how the primitive has decided.
void RemoteJoinMachine::await(const ClaimSnapshot& view) {
  if (!std::exchange(counts_, true))
    state_.note("waiting for " + subject_of(wish_) + ", which counts this claim", Topic::waiting);
  if (!turn_.runs()) version_ = view.claim.metadata.resource_version;
  if (!turn_.is_allowed()) turn_.plan_look(state_.now.mono);
  if (view.claim.status.served.empty()) return;
  const core::WaitDeclaration& wait = wish_.kind->wait;
  outcome_.served = view.claim.status.served == "True";
  outcome_.phase = outcome_.served ? wait.open_phase : wait.failed_phase;
  outcome_.words = view.verdict;
  if (outcome_.served) return finish(ExitCode::done, {});
  finish(wish_.failure, why_failed(wish_, {core::WaitVerdict::Kind::failed, view.verdict}) + what_stays_now());
}

/// Watches the claim. Looks at it after a watch has ended, or again and again if watches are forbidden.
void RemoteJoinMachine::follow() {
  if (turn_.runs() || !slot_.is_idle()) return;
  if (version_.empty() || !turn_.is_allowed()) return slot_.plan(Ask::refresh, turn_.look_at());
  state_.watch(turn_, wish_.kind->claim_resource(), wish_.join->claim, std::exchange(version_, {}));
}

// ---- time

/// If the primitive is not available, the operator refuses the claim only after Absence::longest.
std::optional<MonoTime> RemoteJoinMachine::until() const {
  const DialogueSettings& settings = state_.settings;
  if (settings.deadline || counts_) return settings.deadline;
  return state_.started + Absence::longest + settings.patience;
}

void RemoteJoinMachine::give_up() {
  const std::string silent = counts_           ? "it is not " + wish_.kind->wait.open_phase + " yet"
                             : outcome_.joined ? "no operator has counted the claim yet: is `konductor` running?"
                                               : "no answer from " + state_.settings.answerer;
  const std::string why = ": " + (problem_.empty() ? silent : problem_) + what_stays_now();
  const std::string time = kube::to_string(until().value_or(state_.now.mono) - state_.started);
  if (state_.settings.deadline) {
    return finish(ExitCode::timed_out, "timed out after " + time + " " + while_waiting(wish_) + why);
  }
  finish(ExitCode::unreachable, "no answer within " + time + why);
}

kube::Request RemoteJoinMachine::compose_request(Ask ask) {
  const ClaimWish& claim = *wish_.join;
  if (ask != Ask::create) return establishing_.request_for(ask, claim);
  const kube::WallTime requested_at = establishing_.stamp(state_.now.server);
  return kube::strict(
      kube::create(wish_.kind->claim_resource(), claim.claim.ns, compose_joining(claim, {}, requested_at)));
}

// ---- the end

std::string RemoteJoinMachine::what_stays_now() const {
  const bool perhaps = establishing_.may_have_created() || (slot_.in_flight() && slot_.is_for(Ask::create));
  return what_stays(wish_, outcome_.joined.has_value(), perhaps);
}

void RemoteJoinMachine::fail(const Error& error) {
  // A new object cannot conflict with an older state. So the conflict comes from elsewhere, for example from a quota.
  const ExitCode code = error.code == Errc::conflict ? ExitCode::refused : exit_code_for(error);
  const bool known = establishing_.may_have_created() || outcome_.joined;
  const std::string why = sentence_for(error, *wish_.kind, wish_.join->claim.ns);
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
