#include "kondctl/claim/enclosing.hpp"
#include "kondctl/commands/with_flag.hpp"
#include "kondctl/holding/claim_lock.hpp"
#include "kondctl/holding/joint_tenure.hpp"
#include "kondctl/holding/reentry.hpp"
#include "kondctl/serve/call.hpp"
#include "kondctl/verbs/actions.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Gets one or more claims for the parent, and holds them as StdioRun does.
class ClaimCall : public Call {
 public:
  ClaimCall(Services& services, const BeginCall& call, Invocation invocation)
      : Call(services, call.id, std::move(invocation)), callers_(parse_enclosing(enclosing_list(call.callers))) {}

  [[nodiscard]] bool is_held() const override { return machine_.has_value(); }

 private:
  struct Part {
    const Invocation* invocation;
    ClaimPlace place;
  };

  void on_turn() override;
  void resume(const DialogueEvent& event, DialogueStep& step) override;
  void on_finish(WorkEnded end) override;
  [[nodiscard]] Duration reuse_for(Ask ask) const override;
  // With --slot the claim may be that of an earlier process.
  [[nodiscard]] bool watches_by_label() const override { return session().invocation.claim.slot.empty(); }

  Result<std::vector<JointNeed>> make_needs();
  JointNeed need_of(const Part& part);
  boost::asio::awaitable<void> ask_unless_reentered(std::vector<JointNeed> needs);
  void ask(std::vector<JointNeed> needs);
  void on_grant(JointTerm term);
  void on_release(const std::string& problem);
  void tell_machine(const StdioEvent& event);
  [[nodiscard]] nlohmann::json describe() const;

  std::vector<std::string> callers_;
  std::vector<Part> parts_;  // in the order of the parent's line
  std::optional<JointTenure> tenure_;
  std::optional<StdioMachine> machine_;  // set once all claims are granted, unless that has used them up
  std::optional<MonoTime> look_at_;
};

void ClaimCall::on_turn() {
  auto needs = make_needs();
  if (!needs) return end(report(session().console, needs.error()));
  if (needs->front().wish.callers.empty()) return ask(std::move(*needs));
  spawn(ask_unless_reentered(std::move(*needs)));
}

Result<std::vector<JointNeed>> ClaimCall::make_needs() {
  const Invocation& main = session().invocation;
  if (const auto ok = check_parent(main.claim.holding); !ok) return ok.error();
  const auto order = in_asking_order(main, session().ns());
  if (!order) return order.error();
  for (std::size_t i = 0; i <= main.with.size(); ++i) {
    const Invocation& one = i == 0 ? main : main.with[i - 1];
    auto place = place_claim(session(), one);
    if (!place) return place.error();
    parts_.push_back({&one, std::move(*place)});
  }
  std::vector<JointNeed> needs;
  for (const Invocation* one : *order) needs.push_back(need_of(*std::ranges::find(parts_, one, &Part::invocation)));
  return needs;
}

JointNeed ClaimCall::need_of(const Part& part) {
  const Invocation& invocation = *part.invocation;
  JointNeed need{wish_for(invocation, part.place), claim_settings(session(), invocation),
                 !invocation.claim.identity.empty()};
  need.wish.callers.insert(need.wish.callers.end(), callers_.begin(), callers_.end());
  if (watches_by_label()) need.wish.process = services().watches.process();
  // A lock takes a file, and no other process can find a claim whose name is random.
  const auto lock = watches_by_label() ? nullptr : std::make_shared<ClaimLock>();
  need.inspect = [this, lock, claim = need.wish.claim, kind = invocation.kind](ClaimStep& step) {
    if (lock) lock->reserve(step, claim);
    // Its UID may be unknown, but a random name is that of no other claim.
    if (!lock && step.finish && step.finish->leaves_claim)
      leave_to_server(kube::delete_object(kind->claim_resource(), claim, {}));
    if (!step.waiting.empty()) say({{"event", "waiting"}, {"message", step.waiting}});
    if (step.finish && step.finish->is_done_already) say({{"event", "done"}, {"message", step.finish->message}});
  };
  return need;
}

boost::asio::awaitable<void> ClaimCall::ask_unless_reentered(std::vector<JointNeed> needs) {
  for (const JointNeed& need : needs) {
    const auto refusal = co_await async_refusal_of_reentry(session(), need.wish);
    if (has_ended()) co_return;
    if (!refusal) continue;
    session().console.error(refusal->message);
    co_return end(refusal->code);
  }
  ask(std::move(needs));
}

void ClaimCall::ask(std::vector<JointNeed> needs) {
  JointTenure::Hooks hooks{
      .granted = [this](JointTerm term) { on_grant(term); },
      .renewed = [this](MonoTime lost_at) { tell_machine(ClaimRenewed{lost_at}); },
      .lost = [this](const Loss& loss) { tell_machine(ClaimLost{loss.why, loss.stop_by, loss.is_planned}); },
      .released = [this](const std::string& problem) { on_release(problem); },
      .look =
          [this] {
            tell_machine(TimeCame{});
            return look_at_;
          }};
  tenure_.emplace(session().console, std::move(needs), patient_from(), std::move(hooks));
  tell(Woken{});
}

void ClaimCall::resume(const DialogueEvent& event, DialogueStep& step) {
  if (tenure_ && !tenure_->resume(event, session().client->exact_now(), step))
    end(static_cast<ExitCode>(tenure_->code()));
}

/// A machine copes with a primitive that changes after its look, so an older look does no harm.
Duration ClaimCall::reuse_for(Ask ask) const {
  if (ask == Ask::identify) return std::chrono::minutes{1};
  return std::chrono::seconds{ask == Ask::look_up ? 1 : 0};
}

void ClaimCall::on_finish(WorkEnded end) {
  if (!tenure_) return this->end(ExitCode::interrupted);
  // Signal::terminate would leave a Pod's claim in line for a restarted container, which asks with another one.
  if (!tenure_->was_granted()) return tell(Signalled{Signal::interrupt});
  tell_machine(end);
  tell(Woken{});
}

void ClaimCall::on_grant(JointTerm term) {
  RunSettings settings;
  settings.stop_grace = session().invocation.claim.holding.stop_grace.value_or(settings.stop_grace);
  const auto is_used_up = [](const GrantedClaim& one) { return one.grant.is_used_up; };
  if (!std::ranges::all_of(tenure_->granted(), is_used_up)) {
    machine_.emplace(settings, term.ttl, term.lost_at);
    return tell_machine(TimeCame{});
  }
  nlohmann::json members = describe();
  members.update({{"event", "granted"}, {"usedUp", true}});
  say(std::move(members));
  end(ExitCode::done);
}

void ClaimCall::on_release(const std::string& problem) {
  end(machine_ && !machine_->loss().empty() ? ExitCode::lost : ExitCode::done, problem);
}

void ClaimCall::tell_machine(const StdioEvent& event) {
  if (!machine_) return;
  StdioStep step = machine_->resume(event, kube::mono_now());
  look_at_ = step.wake_at;
  const int signal = session().invocation.claim.holding.parent_signal;
  if (signal != 0 && step.guard_at) {
    if (const auto ok = services().guard.signal_at(id(), *step.guard_at, signal); !ok)
      session().console.note("warning: " + ok.error().detail);
  }
  for (Notice& notice : step.notices) {
    if (!notice.message.empty()) notice.message += tenure_->because(notice.message);
    nlohmann::json members = members_of(notice);
    if (notice.event == Notice::Event::granted) members.update(describe());
    say(std::move(members));
    if (!notice.message.empty() && !session().console.has_said(notice.message)) session().console.error(notice.message);
  }
  if (signal != 0 && step.is_overdue) services().parent.signal_parent(signal);
  if (step.is_overdue || step.release) services().guard.forget(id());
  if (step.release) tenure_->release(step.release->until, true, step.release->succeeded);
}

nlohmann::json ClaimCall::describe() const {
  nlohmann::json all = nlohmann::json::array();
  for (const Part& part : parts_) {
    for (const auto& [wish, grant] : tenure_->granted())
      if (wish.kind == part.invocation->kind && wish.primitive == part.place.primitive)
        all.push_back(members_of_grant(*wish.kind, part.place, grant));
  }
  nlohmann::json members = all.front();
  if (all.size() > 1) members["parts"] = std::move(all);
  return members;
}

}  // namespace

std::shared_ptr<Call> make_claim_call(Services& services, const BeginCall& call, Invocation invocation) {
  return std::make_shared<ClaimCall>(services, call, std::move(invocation));
}

}  // namespace konductor::kondctl
