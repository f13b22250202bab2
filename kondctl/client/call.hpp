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

/// Drives the machine of one command line: tells it each event, and carries out its steps.
class Call {
 public:
  /// Connects a call to the API server: directly in run_alone(), or beside all other calls of `serve`. The call must
  /// live while the event loop runs and its host lives.
  class Host : public std::enable_shared_from_this<Host> {
   public:
    virtual ~Host() = default;
    virtual void send(MachineStep::SendRequest sending) = 0;
    virtual void watch(MachineStep::StartWatch watching) = 0;
    virtual void prepare_connection() {}
    virtual void on_end(ExitCode code, const std::string& warning) = 0;
  };

  explicit Call(Session& session) : session_(session), timer_(session.io.get_executor()) {}
  virtual ~Call() = default;
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  void start(Host& host);
  /// Only Woken may be told from inside of resume(). The machine then gets it after the present step.
  void tell(const MachineEvent& event);
  [[nodiscard]] virtual std::span<const int> signals() const { return termination_signals; }
  /// Ends the wait, unless a subclass knows better.
  virtual void on_signal(int number);

  [[nodiscard]] Session& session() const { return session_; }
  [[nodiscard]] ExitCode code() const { return code_.value_or(ExitCode::failed); }
  [[nodiscard]] const std::string& warning() const { return warning_; }

 protected:
  virtual void begin() { tell(Woken{}); }
  virtual MachineStep resume(const MachineEvent& event, Now now) = 0;
  /// The call lives until `work` has ended.
  void spawn(boost::asio::awaitable<void> work);
  /// No request is sent after this. `warning` says what is left behind.
  void end(ExitCode code, std::string warning = {});
  [[nodiscard]] bool has_ended() const { return code_.has_value(); }

 private:
  void carry_out(MachineStep& step);

  Session& session_;
  Host* host_ = nullptr;
  kube::BootTimer timer_;
  bool is_in_step_ = false;
  bool must_wake_ = false;
  std::optional<ExitCode> code_;
  std::string warning_;
};

/// Runs the event loop until the call has ended, and passes signals to it. Closes the session's connections.
ExitCode run_alone(Call& call);

/// A call that ends with its machine.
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
  run_alone(call);
  return call.outcome();
}

}  // namespace konductor::kondctl
