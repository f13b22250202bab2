#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/os/signals.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/exit_codes.hpp"
#include "kube/os/clock.hpp"

#include <memory>
#include <span>
#include <string>
#include <utility>

namespace konductor::kondctl {

/// A call is one running command. It passes each event to its state machine in resume(), and performs the requests,
/// watches and timers of the resulting step. A kondctl process runs one call, and `kondctl serve` runs many.
class Call {
 public:
  /// Performs a call's I/O: directly in run_standalone(), or through the shared queue of `serve`. The call must stay
  /// alive while its host exists and the event loop runs.
  class Host : public std::enable_shared_from_this<Host> {
   public:
    virtual ~Host() = default;
    virtual void send(MachineStep::SendRequest sending) = 0;
    virtual void watch(MachineStep::StartWatch watching) = 0;
    /// Opens a connection for later requests, because a watch may have taken the only one.
    virtual void prepare_connection() {}
    virtual void on_end(ExitCode code, const std::string& warning) = 0;
  };

  explicit Call(Session& session) : session_(session), timer_(session.io.get_executor()) {}
  virtual ~Call() = default;
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  void start(Host& host);
  /// Passes an event to the machine. Inside of resume() only Woken is allowed; it is delivered after the current step.
  void dispatch(const MachineEvent& event);
  [[nodiscard]] virtual std::vector<int> signals() const { return fatal_signals(); }
  virtual void on_signal(int number);

  [[nodiscard]] Session& session() const { return session_; }
  [[nodiscard]] ExitCode code() const { return code_.value_or(ExitCode::failed); }
  [[nodiscard]] const std::string& warning() const { return warning_; }

 protected:
  virtual void begin() { dispatch(Woken{}); }
  virtual MachineStep resume(const MachineEvent& event, Now now) = 0;
  /// Starts a coroutine, and keeps the call alive until the coroutine has ended.
  void spawn(boost::asio::awaitable<void> work);
  /// Ends the call: it sends no more requests. `warning` describes a claim that could not be deleted.
  void end(ExitCode code, std::string warning = {});
  [[nodiscard]] bool has_ended() const { return code_.has_value(); }

 private:
  void carry_out(MachineStep& step);

  Session& session_;
  Host* host_ = nullptr;
  kube::BootTimer timer_;
  bool is_in_step_ = false;
  bool must_wake_ = false;  // dispatch() was called inside of resume()
  std::optional<ExitCode> code_;
  std::string warning_;
};

/// Runs the event loop until the call has ended, and passes signals to it. Closes the session's connections.
ExitCode run_standalone(Call& call);

/// A call that drives a single state machine, and ends when the machine finishes.
template <class Machine>
class MachineCall : public Call {
 public:
  MachineCall(Session& session, Machine machine) : Call(session), machine_(std::move(machine)) {}
  [[nodiscard]] const Machine::Outcome& outcome() const { return outcome_; }

 private:
  MachineStep resume(const MachineEvent& event, Now now) override {
    auto step = machine_.resume(event, now);
    if (step.finish) {
      outcome_ = std::move(*step.finish);
      if (!outcome_.message.empty()) step.notes.push_back({outcome_.message, Topic::error});
      session().console.add_cause(outcome_.cause);
      end(outcome_.code);
    }
    return std::move(static_cast<MachineStep&>(step));
  }

  Machine machine_;
  Machine::Outcome outcome_;
};

template <class Machine>
[[nodiscard]] Machine::Outcome drive(Session& session, Machine machine) {
  MachineCall call(session, std::move(machine));
  run_standalone(call);
  return call.outcome();
}

}  // namespace konductor::kondctl
