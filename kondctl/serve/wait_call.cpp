#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/evaluation_run.hpp"
#include "kondctl/serve/call.hpp"
#include "kondctl/verbs/evaluation.hpp"
#include "kondctl/verbs/waiting.hpp"
#include "kondctl/wait/remote_join_machine.hpp"

#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Joins a primitive, waits for it, or does both.
class WaitCall : public Call {
 public:
  using Call::Call;

 private:
  void on_turn() override {
    WaitWish wish = wish_to_wait(session());
    if (session().invocation.action == core::Action::join) {
      const auto place = place_claim(session(), session().invocation);
      if (!place) return end(report(session().console, place.error()));
      wish = wish_to_join(session(), *place);
    }
    if (wish.join && wish.join->is_elsewhere()) {
      remote_.emplace(wish, dialogue_settings(session()), patient_from());
    } else {
      local_.emplace(wish, dialogue_settings(session()), patient_from());
    }
    tell(Woken{});
  }

  void resume(const DialogueEvent& event, DialogueStep& step) override {
    if (!remote_ && !local_) return;
    const Now now = session().client->exact_now();
    auto next = remote_ ? remote_->resume(event, now) : local_->resume(event, now);
    const auto outcome = std::move(next.finish);
    step = std::move(next);
    if (!outcome) return;
    if (!outcome->message.empty()) session().console.error(outcome->message);
    end(outcome->code);
  }

  void on_finish(WorkEnded /*end*/) override { tell(Signalled{Signal::interrupt}); }

  std::optional<WaitMachine> local_;
  std::optional<RemoteJoinMachine> remote_;
};

/// Waits for conditions. An EvaluationRun has its own watches and timer.
class EvaluationCall : public Call {
 public:
  using Call::Call;

 private:
  void on_turn() override { spawn(start()); }
  void resume(const DialogueEvent& /*event*/, DialogueStep& /*step*/) override {}

  void on_finish(WorkEnded /*end*/) override {
    if (!run_) return end(ExitCode::interrupted);
    run_->signal(Signal::interrupt);
  }

  boost::asio::awaitable<void> start() {
    Evaluation& evaluation = evaluation_.emplace(session(), services().kinds);
    if (evaluation.has_unknown_types()) {
      const MissingKinds missing = co_await async_find_missing_kinds(session(), services().kinds);
      if (!has_ended()) evaluation.warn_of(missing);
    }
    if (has_ended()) co_return;
    run_.emplace(session(), evaluation.machine()).start(std::bind_front(&EvaluationCall::on_outcome, this));
  }

  void on_outcome(const WaitOutcome& outcome) {
    spawn(outlive_run());
    evaluation_->report(outcome);
    end(outcome.code);
  }

  boost::asio::awaitable<void> outlive_run() {
    constexpr Duration pause = std::chrono::milliseconds{100};
    kube::BootTimer timer(session().io.get_executor());
    while (!run_->is_over()) {
      timer.expires_after(pause);
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
  }

  std::optional<Evaluation> evaluation_;
  std::optional<EvaluationRun> run_;
};

}  // namespace

std::shared_ptr<Call> make_wait_call(Services& services, CallId id, Invocation invocation) {
  if (invocation.name.empty()) return std::make_shared<EvaluationCall>(services, id, std::move(invocation));
  return std::make_shared<WaitCall>(services, id, std::move(invocation));
}

}  // namespace konductor::kondctl
