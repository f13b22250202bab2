#include "kondctl/serve/served_call.hpp"

#include "kondctl/protocol/create/enclosing.hpp"
#include "kondctl/verbs/actions.hpp"
#include "kondctl/verbs/claim_verbs.hpp"
#include "kube/values/time.hpp"

#include <nlohmann/json.hpp>

#include <fmt/format.h>
#include <utility>

// A ServedCall goes through these stages:
// 1. queue() waits until the RequestQueue admits the call.
// 2. start_call() creates `call_`, the Call that runs the command's state machine.
// 3. `call_` does its I/O through send() and watch(), which use the queue and the watches that all calls share.
// 4. on_end() passes unfinished deletions to the queue, and writes the last JSON line of the call.

namespace konductor::kondctl {
namespace {

/// A ClaimMachine copes with a primitive that has changed since its response was cached.
Duration reuse_for(Operation op) {
  if (op == Operation::identify) return std::chrono::minutes{1};
  if (op == Operation::get_primitive) return std::chrono::seconds{1};
  return Duration{0};
}

void add_enclosing(std::vector<std::string>& all, const std::vector<std::string>& more) {
  for (std::string& uid : parse_enclosing(enclosing_list(more))) all.push_back(std::move(uid));
}

}  // namespace

ServedCall::ServedCall(Services& services, BeginCall line, Invocation invocation)
    : services_(services),
      line_(std::move(line)),
      invocation_(std::move(invocation)),
      console_([this](const Note& note) { services_.parent.say(line_.id, line_fields(note)); }, invocation_.global),
      session_(services.session.sibling(invocation_.global, options_, console_, kube::mono_now())),
      queue_timer_(session_->io.get_executor()) {}

void ServedCall::queue() {
  services_.requests.admit(flow_key_of(options_, invocation_.global.ns), while_open([this] { start_call(); }));
  // admit() may have started the call already. Otherwise a timer enforces --timeout while the call is queued.
  if (call_ || !options_.claim.timeout) return;
  queue_timer_.expires_at(session_->started + *options_.claim.timeout);
  queue_timer_.async_wait(while_open([this](const boost::system::error_code& error) {
    if (!error && !call_) on_timeout();
  }));
}

void ServedCall::on_timeout() {
  std::string awaited = "the earlier calls of this process";
  if (!services_.requests.is_logged_in()) awaited = "the exec plugin " + session_->exec_plugin();
  console_.error(fmt::format("{} {}: timed out after {} waiting for {}", options_.kind->display_name(), options_.name,
                             kube::to_string(options_.claim.timeout.value_or(Duration{0})), awaited));
  on_end(ExitCode::timed_out, {});
}

void ServedCall::start_call() {
  // The time that the call has spent in the queue counts against --timeout, but not against the default timeouts.
  const MonoTime started = options_.claim.timeout ? session_->started : kube::mono_now();
  const bool gets_claims = options_.action == core::Action::hold || options_.action == core::Action::acquire;
  auto call = gets_claims ? make_claim_call(started) : make_wait_call(*session_, services_.kinds, started);
  if (!call) return on_end(report(console_, call.error()), {});
  call_ = std::move(*call);
  call_->start(*this);
}

Result<std::unique_ptr<Call>> ServedCall::make_claim_call(MonoTime started) {
  auto plan = plan_claims(*session_);
  if (!plan) return std::unexpected(plan.error());
  plan->started = started;
  has_process_label_ = options_.claim.slot.empty();  // with --slot the claim may be that of an earlier process
  for (RequiredClaim& required : plan->claims) {
    add_enclosing(required.request.callers, line_.callers);
    add_enclosing(required.request.enclosing, line_.inside);
    if (!has_process_label_) continue;
    required.request.process = services_.watches.process();
    required.inspect = [this, kind = required.request.kind, claim = required.request.claim](const ClaimStep& step) {
      if (!step.finish || !step.finish->leaves_claim) return;
      // The claim's UID may be unknown. The deletion needs no precondition, because the name is random.
      const kube::Request deletion = kube::delete_object(kind->claim_resource(), claim, {});
      unconfirmed_deletions_.emplace(deletion.target, deletion);
    };
  }
  if (plan->is_nested()) services_.deadlocks.add(console_, [this] { return claim_call_->awaited(); });
  auto call = std::make_unique<ParentCall>(*session_, std::move(*plan), services_.parent, line_.id);
  claim_call_ = call.get();
  return std::unique_ptr<Call>(std::move(call));
}

void ServedCall::finish(WorkEnded work, const std::string& reason) {
  if (has_ended_ || finish_reason_) return;
  finish_reason_ = reason;
  if (claim_call_ != nullptr) return claim_call_->finish(work);
  if (call_) return call_->on_signal(SIGINT);
  on_end(ExitCode::interrupted, {});
}

void ServedCall::send(MachineStep::SendRequest sending) {
  // A deletion counts as unconfirmed until the API server has accepted it, or has rejected it permanently.
  const std::string deleted_path = sending.op == Operation::withdraw ? sending.request.target : "";
  if (!deleted_path.empty()) unconfirmed_deletions_.emplace(deleted_path, sending.request);
  const auto reply = [this, id = sending.id, op = sending.op, deleted_path](const Result<kube::Response>& response) {
    if (!deleted_path.empty() && !is_transient_failure(response)) unconfirmed_deletions_.erase(deleted_path);
    if (!explains_refusal(op)) session_->print_permission_fix(response);
    if (response)
      for (const std::string& warning : response->warnings) console_.warning(warning);
    call_->dispatch(ResponseReceived{id, response});
  };
  const Duration reuse = claim_call_ != nullptr && !sending.must_be_current ? reuse_for(sending.op) : Duration{0};
  services_.requests.send(flow_key_of(options_, invocation_.global.ns),
                          {std::move(sending), weak_from_this(), while_open(reply), reuse});
}

void ServedCall::watch(MachineStep::StartWatch watching) {
  SharedWatch::Key& key = watches_[watching.lane];
  services_.watches.unsubscribe(key);
  key = services_.watches.subscribe(watching, has_process_label_,
                                    while_open(std::bind_front(&Call::dispatch, call_.get())));
}

void ServedCall::on_end(ExitCode code, const std::string& warning) {
  has_ended_ = true;
  services_.deadlocks.remove(console_);
  for (const auto& [lane, key] : watches_) services_.watches.unsubscribe(key);
  for (const auto& [target, deletion] : unconfirmed_deletions_) services_.requests.delete_until_done(deletion);
  advise(*session_, code, services_.kinds);
  CallOutcome outcome{code, finish_reason_.value_or(""), console_.errors(), warning,
                      claim_call_ == nullptr ? 0 : claim_call_->retry_after_s()};
  if (!unconfirmed_deletions_.empty()) {
    if (warning.empty()) outcome.warning = "the claim could not be withdrawn in time";
    outcome.warning += "; kondctl keeps trying while this process runs";
  }
  services_.parent.say(line_.id, line_fields(outcome));
  services_.ended(line_.id);
}

}  // namespace konductor::kondctl
