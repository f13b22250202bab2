#include "kondctl/client/cluster_kinds.hpp"
#include "kondctl/client/evaluation_driver.hpp"
#include "kondctl/protocol/wait/remote_join_machine.hpp"
#include "kondctl/serve/served_call.hpp"
#include "kondctl/verbs/condition_wait.hpp"
#include "kondctl/verbs/wait_request.hpp"

#include <boost/asio/use_awaitable.hpp>
#include <nlohmann/json.hpp>

#include <chrono>
#include <utility>

namespace konductor::kondctl {
namespace {

/// Waits for conditions. An EvaluationRun has its own watches and timer.
class EvaluationCall : public Call {
 public:
  EvaluationCall(Session& session, std::span<const core::KindDeclaration> kinds) : Call(session), kinds_(kinds) {}

 private:
  void begin() override { spawn(evaluate()); }
  MachineStep resume(const MachineEvent& /*event*/, Now /*now*/) override { return {}; }

  void on_signal(int /*number*/) override {
    if (!run_) return end(ExitCode::interrupted);
    run_->signal(Signal::interrupt);
  }

  boost::asio::awaitable<void> evaluate() {
    Evaluation& evaluation = evaluation_.emplace(session(), kinds_);
    if (evaluation.has_unknown_types()) {
      const MissingKinds missing = co_await async_find_missing_kinds(session(), kinds_);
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

  std::span<const core::KindDeclaration> kinds_;
  std::optional<Evaluation> evaluation_;
  std::optional<EvaluationRun> run_;
};

}  // namespace

Result<std::unique_ptr<Call>> make_wait_call(Session& session, std::span<const core::KindDeclaration> kinds,
                                             MonoTime started) {
  if (session.options.name.empty()) return std::unique_ptr<Call>(std::make_unique<EvaluationCall>(session, kinds));
  WaitRequest request = wish_to_wait(session);
  if (session.options.action == core::Action::join) {
    const auto place = place_claim(session, session.options);
    if (!place) return place.error();
    request = wish_to_join(session, *place);
  }
  const auto call_of = [&session](auto machine) -> std::unique_ptr<Call> {
    return std::make_unique<MachineCall<decltype(machine)>>(session, std::move(machine));
  };
  const MachineSettings settings = session.machine_settings();
  if (request.join && request.join->crosses_namespaces()) return call_of(RemoteJoinMachine(request, settings, started));
  return call_of(WaitMachine(request, settings, started));
}

}  // namespace konductor::kondctl
