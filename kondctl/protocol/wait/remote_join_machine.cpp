#include "kondctl/protocol/wait/remote_join_machine.hpp"

#include "kondctl/protocol/acquire/claim_messages.hpp"
#include "kondctl/protocol/machine/absence.hpp"
#include "kondctl/protocol/machine/deadlines.hpp"
#include "kondctl/protocol/wait/joined_claim.hpp"
#include "kondctl/protocol/wait/wait_messages.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <fmt/format.h>
#include <utility>

// The machine has three stages:
// 1. `join_` creates the claim, or adopts it. on_claim() handles its responses.
// 2. The machine polls the claim (Operation::refresh) until observe() sees that the operator counts or refuses it.
// 3. With request.wait, the machine watches the claim until await_verdict() finds the condition Served. The operator
//    sets this condition to True if the primitive has opened, and to False if the primitive has failed.
//
// With tries_once(), the primitive gets only `time_to_open` after it has counted the claim.

namespace konductor::kondctl {

using nlohmann::json;

namespace {

constexpr Duration min_poll_pause = std::chrono::milliseconds{50};
constexpr Duration max_poll_pause = std::chrono::seconds{1};

}  // namespace

RemoteJoinMachine::RemoteJoinMachine(WaitRequest request, const MachineSettings& settings, MonoTime started)
    : request_(std::move(request)), state_(settings, started), pause_(min_poll_pause), watch_(settings, started) {
  slot_.plan(join_.begin(request_, /*primitive=*/{}), started);
}

WaitStep RemoteJoinMachine::resume(const MachineEvent& event, Now now) {
  if (finished_) return {};
  state_.begin(now);
  if (const auto* received = std::get_if<ResponseReceived>(&event)) on_response(*received);
  if (const auto update = state_.on_watch_event(watch_, event)) {
    if (update->object) {
      on_poll(*update->object);
    } else {
      on_poll(std::unexpected(Error{Errc::not_found, "it was deleted"}));
    }
  }
  if (const auto* signalled = std::get_if<Signalled>(&event)) finish(join_.end_by_signal(signalled->signal, request_));
  if (const auto end = deadline(); !finished_ && end && now.mono >= *end) give_up();
  if (!finished_) {
    if (is_counted_) watch_or_poll();
    state_.send_due(slot_, state_.settings.request_timeout, [this, now](Operation op) {
      return join_.compose_request(op, request_, /*primitive=*/{}, /*is_open=*/false, now.server);
    });
    if (auto message = outage_.take_due(now.mono)) state_.note(std::move(*message), Topic::retry);
    state_.step.wake_at = earlier(earlier(deadline(), slot_.due()), outage_.next());
  }
  return std::exchange(state_.step, {});
}

// ---- events

void RemoteJoinMachine::on_response(const ResponseReceived& event) {
  const auto sent = slot_.take(event.id);
  if (!sent) return;
  const Result<json> response = kube::parse_response(event.response, describe_operation(sent->op, *request_.join));
  if (response) state_.delay.reset();
  if (!response && is_retryable(response.error().code)) {
    outage_.begin(state_.now.mono, response.error());
  } else {
    outage_.end();
  }
  if (sent->op == Operation::refresh) return on_poll(response);
  on_claim(sent->op, response);
}

void RemoteJoinMachine::on_claim(Operation op, const Result<json>& response) {
  JoinStage::Next next = join_.on_response(op, response, request_, /*primitive=*/{});
  if (auto* end = std::get_if<WaitEnd>(&next)) return finish(std::move(*end));
  if (const auto* claim = std::get_if<OwnClaim>(&next)) return observe(claim->view, /*unresolved=*/std::nullopt);
  state_.plan(slot_, std::get<NextOperation>(next));
}

/// Handles a GET of the claim, or an event of its watch. Both occur only while `join_.joined()` is set.
void RemoteJoinMachine::on_poll(const Result<json>& response) {
  const Result<ClaimSnapshot> view =
      response ? parse_claim_snapshot(*response, *request_.kind) : std::unexpected(response.error());
  if (view) return observe(*view, find_participant_problem(*response));
  if (is_retryable(view.error().code)) return state_.plan(slot_, {Operation::refresh, view.error()});
  if (view.error().code != Errc::not_found) return finish(join_.end_by_error(view.error(), request_));
  // The claim is gone. If we adopted it, it may have joined an earlier primitive of this name, so join again.
  const bool was_adopted = join_.joined()->adopted;
  join_.forget_claim();
  watch_.drop();
  is_counted_ = false;
  if (was_adopted) return slot_.plan(Operation::create, state_.now.mono);
  finish({ExitCode::no_such_object,
          fmt::format("the claim {} was deleted {}, directly or together with the {}",
                      kube::to_string(request_.join->claim), while_waiting(request_), request_.kind->names.singular)});
}

/// Handles a new state of the claim. `unresolved` says why the operator cannot tell which participant it stands for.
void RemoteJoinMachine::observe(const ClaimSnapshot& view, const std::optional<std::string>& unresolved) {
  if (core::is_terminal(view.claim.status.phase)) {
    const ClaimOutcome refused = outcome_of_refusal(*request_.join, view);
    join_.forget_claim();
    return finish({refused.code, refused.message, view.cause()});
  }
  // The operator writes the primitive's UID into the claim's status before the primitive counts the claim.
  const bool is_bound = !view.claim.status.bound_uid.empty();
  // Each warning is printed once, and only by the process that has created the claim.
  auto warning = find_join_warning(request_, view.claim);
  if (warning && *warning != warned_ && !join_.joined()->adopted) {
    warned_ = *warning;
    state_.note(std::move(*warning), Topic::setup);
  }
  // With some kinds the claim counts only after the operator has also identified its participant from the Pod.
  if (is_bound && is_certain_to_count(view, request_, /*served=*/false)) {
    if (request_.wait) return await_verdict(view);
    return finish({ExitCode::done, {}});
  }
  if (is_bound && unresolved)
    return finish({ExitCode::refused,
                   fmt::format("{} does not count this Pod: {}", subject_of(request_), *unresolved),
                   {ErrorReason::pod_not_found}});
  slot_.plan(Operation::refresh, state_.now.mono + pause_);
  pause_ = std::min(pause_ * 2, max_poll_pause);
}

/// The claim counts. Ends the machine if the claim says how the primitive has decided.
void RemoteJoinMachine::await_verdict(const ClaimSnapshot& view) {
  if (!is_counted_) {
    is_counted_ = true;
    counted_at_ = state_.now.mono;
    if (!tries_once())
      state_.note(fmt::format("waiting for {}, which counts this claim", subject_of(request_)), Topic::waiting);
  }
  if (!watch_.is_running()) version_ = view.claim.metadata.resource_version;
  if (!watch_.is_allowed()) watch_.plan_poll(state_.now.mono);
  if (view.claim.status.served.empty()) return;
  const core::WaitDeclaration& wait = request_.kind->wait;
  outcome_.served = view.claim.status.served == "True";
  outcome_.phase = outcome_.served ? wait.open_phase : wait.failed_phase;
  outcome_.phase_message = view.verdict;
  if (outcome_.served) return finish({ExitCode::done, {}});
  finish({request_.failure,
          explain_failed_wait(request_, {core::WaitVerdict::Kind::failed, view.verdict}) + join_.what_stays(request_)});
}

/// Watches the claim. Sends a GET after a watch has ended, and polls if watches are forbidden.
void RemoteJoinMachine::watch_or_poll() {
  if (watch_.is_running() || !slot_.is_idle()) return;
  if (version_.empty() || !watch_.is_allowed()) return slot_.plan(Operation::refresh, watch_.poll_at());
  state_.watch(watch_, request_.kind->claim_resource(), request_.join->claim, std::exchange(version_, {}));
}

// ---- time

/// Returns when to give up. Without --timeout, the deadline includes AbsenceTimer::max_wait, because the operator waits
/// that long for a missing primitive before it refuses the claim. Once the claim counts, only --timeout limits the
/// wait.
std::optional<MonoTime> RemoteJoinMachine::deadline() const {
  const MachineSettings& settings = state_.settings;
  if (tries_once()) return is_counted_ ? counted_at_ + time_to_open : state_.started + settings.reply_timeout;
  if (settings.deadline || is_counted_) return settings.deadline;
  return state_.started + AbsenceTimer::max_wait + settings.reply_timeout;
}

void RemoteJoinMachine::give_up() {
  const std::string why = explain_delay() + join_.what_stays(request_);
  const std::string time = kube::to_string(deadline().value_or(state_.now.mono) - state_.started);
  if (tries_once() && is_counted_)
    return finish(
        {ExitCode::timed_out, fmt::format("timed out after 0s {}: {}", while_waiting(request_), why), outage_.cause()});
  if (state_.settings.deadline)
    return finish({ExitCode::timed_out, fmt::format("timed out after {} {}: {}", time, while_waiting(request_), why),
                   outage_.cause()});
  finish({ExitCode::unreachable, fmt::format("no answer within {}: {}", time, why), outage_.cause()});
}

std::string RemoteJoinMachine::explain_delay() const {
  if (outage_.error()) return outage_.error()->detail;
  if (is_counted_) return fmt::format("it is not {} yet", request_.kind->wait.open_phase);
  if (join_.joined()) return "no operator has counted the claim yet: is `konductor` running?";
  return "no answer from " + state_.settings.server_description;
}

// ---- the end

void RemoteJoinMachine::finish(WaitEnd end) {
  outcome_.code = end.code;
  outcome_.message = std::move(end.message);
  outcome_.cause = std::move(end.cause);
  outcome_.joined = join_.joined();
  state_.step.finish = outcome_;
  finished_ = true;
}

}  // namespace konductor::kondctl
