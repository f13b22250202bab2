#include "kondctl/serve/call.hpp"

#include "kondctl/verbs/actions.hpp"
#include "kube/os/background.hpp"
#include "kube/values/text.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

namespace konductor::kondctl {

Call::Call(Services& services, CallId id, Invocation invocation)
    : services_(services),
      id_(id),
      invocation_(std::move(invocation)),
      console_(stream_, stream_, invocation_.global),
      session_(services.session.sibling(invocation_, console_, kube::mono_now())),
      timer_(session_->io.get_executor()) {}

int Call::Notes::sync() {
  call_.say({{"event", "note"}, {"message", kube::trimmed(view())}});
  str({});
  return 0;
}

void Call::queue() {
  if (invocation_.claim.timeout) wake_at(session_->started + *invocation_.claim.timeout);
  services_.requests.admit(turn_of(invocation_), [weak = weak_from_this()] {
    const auto self = weak.lock();
    if (!self || self->has_ended()) return;
    self->has_begun_ = true;
    self->timer_.cancel();
    self->on_turn();
  });
}

MonoTime Call::patient_from() const {
  return invocation_.claim.timeout ? session_->started : kube::mono_now();
}

void Call::finish(WorkEnded end, const std::string& how) {
  if (has_ended() || !how_finished_.empty()) return;
  how_finished_ = how;
  if (has_begun_) return on_finish(end);
  this->end(ExitCode::interrupted);
}

void Call::tell(const DialogueEvent& event) {
  if (has_ended()) return;
  DialogueStep step;
  is_in_step_ = true;
  resume(event, step);
  is_in_step_ = false;
  for (const std::string& note : step.notes) console_.note(note);
  if (!has_ended() && step.watch) watch(*step.watch);
  wake_at(has_ended() ? std::nullopt : step.wake_at);
  for (DialogueStep::Sending& sending : step.send) send(std::move(sending));
  if (has_ended()) say_last();
}

void Call::send(DialogueStep::Sending sending) {
  const std::string withdrawn = sending.ask == Ask::withdraw ? sending.request.target : "";
  if (!withdrawn.empty()) leave_to_server(sending.request);
  const auto reply = [weak = weak_from_this(), id = sending.id, method = sending.request.method,
                      withdrawn](const Result<kube::Response>& answer) {
    const auto self = weak.lock();
    if (!self || self->has_ended()) return;
    if (!withdrawn.empty() && !is_undecided(answer)) self->undecided_deletions_.erase(withdrawn);
    self->session_->learn_rights(method, answer);
    if (answer)
      for (const std::string& warning : answer->warnings) self->console_.warning(warning);
    self->tell(Answered{id, answer});
  };
  const Duration reuse = reuse_for(sending.ask);
  services_.requests.send(turn_of(invocation_), {std::move(sending), weak_from_this(), reply, reuse});
}

void Call::watch(const DialogueStep::Watching& watching) {
  SharedWatch::Key& key = watches_[watching.lane];
  services_.watches.unsubscribe(key);
  key =
      services_.watches.subscribe(watching, watches_by_label(), [weak = weak_from_this()](const DialogueEvent& event) {
        if (const auto self = weak.lock()) self->tell(event);
      });
}

void Call::wake_at(std::optional<MonoTime> time) {
  timer_.cancel();
  if (!time) return;
  timer_.expires_at(*time);
  timer_.async_wait([weak = weak_from_this()](const boost::system::error_code& error) {
    if (const auto self = weak.lock(); self && !error) self->on_time();
  });
}

void Call::on_time() {
  if (has_begun_ || has_ended()) return tell(Woken{});
  const std::string awaited = services_.requests.is_logged_in() ? "the earlier calls of this process"
                                                                : "the exec plugin " + session_->exec_plugin();
  console_.error(fmt::format("{} {}: timed out after {} waiting for {}", invocation_.kind->word(), invocation_.name,
                             kube::to_string(invocation_.claim.timeout.value_or(Duration{0})), awaited));
  end(ExitCode::timed_out);
}

void Call::spawn(boost::asio::awaitable<void> work) {
  boost::asio::co_spawn(
      session_->io, std::move(work),
      [self = shared_from_this()](const std::exception_ptr& exception) { kube::end_loop_by(exception); });
}

void Call::say(nlohmann::json members) {
  services_.say(id_, std::move(members));
}

void Call::leave_to_server(kube::Request deletion) {
  const std::string target = deletion.target;
  undecided_deletions_.emplace(target, std::move(deletion));
}

void Call::end(ExitCode code, const std::string& warning) {
  if (has_ended()) return;
  code_ = code;
  warning_ = warning;
  if (!is_in_step_) say_last();
}

void Call::say_last() {
  for (const auto& [lane, key] : watches_) services_.watches.unsubscribe(key);
  for (const auto& [target, deletion] : undecided_deletions_) services_.requests.insist(deletion);
  if (!undecided_deletions_.empty())
    warning_ = (warning_.empty() ? "the claim could not be withdrawn in time" : warning_) +
               "; kondctl keeps trying while this process runs";
  ExitCode code = code_of(*session_, code_.value_or(ExitCode::failed));
  advise(*session_, code, services_.kinds);
  std::string message;
  if (code == ExitCode::interrupted) {
    code = ExitCode::terminated;
    message = how_finished_;
  }
  std::istringstream errors(console_.errors());
  for (std::string line; std::getline(errors, line);) message += (message.empty() ? "" : "; ") + line;
  nlohmann::json last = {{"event", "ended"}, {"exitCode", static_cast<int>(code)}};
  if (!message.empty()) last["message"] = message;
  if (!warning_.empty()) last["warning"] = warning_;
  say(std::move(last));
  services_.ended(id_);
}

}  // namespace konductor::kondctl
