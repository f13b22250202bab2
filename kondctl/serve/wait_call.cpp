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

/// A wait for conditions that flags describe. Its EvaluationDriver does all I/O, so resume() has nothing to do.
class EvaluationCall : public Call {
 public:
  EvaluationCall(Session& session, std::span<const core::KindDeclaration> kinds) : Call(session), kinds_(kinds) {}

 private:
  void begin() override { spawn(evaluate()); }
  MachineStep resume(const MachineEvent& /*event*/, Now /*now*/) override { return {}; }

  void on_signal(int /*number*/) override {
    if (!driver_) return end(ExitCode::interrupted);
    driver_->signal(Signal::interrupt);
  }

  boost::asio::awaitable<void> evaluate() {
    ConditionWait& condition_wait = wait_.emplace(session(), kinds_);
    if (condition_wait.has_unknown_types()) {
      const MissingKinds missing = co_await async_find_missing_kinds(session(), kinds_);
      if (!has_ended()) condition_wait.warn_of_missing_plugins(missing);
    }
    if (has_ended()) co_return;  // on_signal() may have ended the call during the co_await
    driver_.emplace(session(), condition_wait.machine()).start(std::bind_front(&EvaluationCall::on_outcome, this));
  }

  void on_outcome(const WaitOutcome& outcome) {
    spawn(await_driver_shutdown());
    wait_->report(outcome);
    end(outcome.code);
  }

  // Keeps this call alive until no handler on the event loop refers to the driver.
  boost::asio::awaitable<void> await_driver_shutdown() {
    constexpr Duration pause = std::chrono::milliseconds{100};
    kube::BootTimer timer(session().io.get_executor());
    while (!driver_->is_over()) {
      timer.expires_after(pause);
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
  }

  std::span<const core::KindDeclaration> kinds_;
  std::optional<ConditionWait> wait_;
  std::optional<EvaluationDriver> driver_;
};

}  // namespace

Result<std::unique_ptr<Call>> make_wait_call(Session& session, std::span<const core::KindDeclaration> kinds,
                                             MonoTime started) {
  // Without the name of a primitive, the flags describe the conditions, and kondctl evaluates them itself.
  if (session.options.name.empty()) return std::unique_ptr<Call>(std::make_unique<EvaluationCall>(session, kinds));
  WaitRequest request = wait_request_for(session);
  if (session.options.action == core::Action::join) {
    const auto target = resolve_claim_target(session, session.options);
    if (!target) return std::unexpected(target.error());
    request = join_request_for(session, *target);
  }
  const auto call_of = [&session](auto machine) -> std::unique_ptr<Call> {
    return std::make_unique<MachineCall<decltype(machine)>>(session, std::move(machine));
  };
  const MachineSettings settings = session.machine_settings();
  // The user may have no permission to read a primitive in another namespace, so RemoteJoinMachine reads only the
  // claim.
  if (request.join && request.join->crosses_namespaces()) return call_of(RemoteJoinMachine(request, settings, started));
  return call_of(WaitMachine(request, settings, started));
}

}  // namespace konductor::kondctl
