#pragma once

#include "kondctl/protocol/machine/driver_interface.hpp"

#include <nlohmann/json.hpp>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace konductor::kondctl::test {

using nlohmann::json;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// A server, the network to it and a clock, in virtual time. The server executes a request after one millisecond, and
/// its answer takes another one. The number of a request selects its fault.
class DialogueWorld {
 public:
  enum class Fault { none, request_lost, answer_lost };

  DialogueWorld() = default;
  virtual ~DialogueWorld() = default;

  // Set these before the world runs.
  std::map<int, Fault> faults;           // by number of the request, from 0
  std::map<int, Duration> ways;          // by number of the request: how long its answer is on its way
  std::map<int, json> answers;           // by number of the request: the metav1.Status in place of executing it
  std::map<std::string, json> refusals;  // by method, or by the words in `sent`
  bool unreachable = false;              // nothing is answered before its time is over
  std::map<std::string, Error> errors;   // by method: what the client returns instead of a response
  bool watch_forbidden = false;
  bool clock_stands = false;  // the server's clock, as if it was set back
  MonoTime start{seconds{1000}};

  void signal(Signal signal) { tell(Signalled{signal}); }

  [[nodiscard]] MonoTime now() const { return now_; }
  [[nodiscard]] Duration elapsed() const { return now_ - start; }
  /// "GET widgets", "POST tickets", "PATCH tickets", ... in the order in which they were sent.
  std::vector<std::string> sent;
  std::vector<std::string> notes;
  std::vector<json> bodies;
  std::vector<std::string> targets;
  std::vector<std::string> watched;  // targets of the watches
  bool prepared = false;             // the machine has asked for a connection for later requests
  int sent_for_grant = 0;            // how many requests were marked `keeps_grant`

 protected:
  DialogueWorld(const DialogueWorld&) = default;
  DialogueWorld& operator=(const DialogueWorld&) = default;

  /// Passes the event to the machine. Returns false when the dialogue is over.
  virtual bool resume(const MachineEvent& event, Now now, MachineStep& step) = 0;
  virtual void start_watch(const MachineStep::StartWatch& watching) = 0;
  virtual Result<kube::Response> execute(const kube::Request& request) = 0;
  [[nodiscard]] virtual std::string words_for(const kube::Request& request) const = 0;

  /// Runs until the dialogue is over, but at most for a day of virtual time.
  void converse();
  void after(Duration delay, std::function<void()> what) { scheduled_.emplace(now_ + delay, std::move(what)); }
  void tell(const MachineEvent& event);

 private:
  void serve(const MachineStep::SendRequest& sending);
  Result<kube::Response> answer_to(int number, const kube::Request& request);

  MonoTime now_{start};
  std::multimap<MonoTime, std::function<void()>> scheduled_;
  std::optional<MonoTime> wake_at_;
  bool over_ = false;
  int requests_ = 0;
};

/// The world of one machine; `World` is the class that derives from it.
template <class World, class Machine>
class WorldOf : public DialogueWorld {
 public:
  void at(Duration delay, std::function<void(World&)> what) {
    after(delay, [this, what = std::move(what)] { what(static_cast<World&>(*this)); });
  }

 protected:
  Machine::Outcome converse_with(Machine machine) {
    machine_.emplace(std::move(machine));
    converse();
    typename Machine::Outcome none;
    none.message = "it never finished";
    return outcome_.value_or(none);
  }

 private:
  friend World;
  WorldOf() = default;

  bool resume(const MachineEvent& event, Now now, MachineStep& step) override {
    auto next = machine_->resume(event, now);
    outcome_ = next.finish;
    step = std::move(next);
    return !outcome_;
  }

  std::optional<Machine> machine_;
  std::optional<typename Machine::Outcome> outcome_;
};

inline constexpr Duration hop = milliseconds{1};
inline const kube::WallTime epoch{seconds{1'700'000'000}};

/// A 401 as the client passes it on while the API server may be starting: as an error that is worth a retry.
inline const Error temporary_refusal{Errc::unavailable, "Unauthorized", 0, {ErrorReason::unauthenticated}};

json status_of(int code, const std::string& reason, const std::string& message, const std::string& name = "q-1");
kube::Response answer(int status, const json& body);
json not_found(const std::string& what);
/// Returns whether the preconditions of a DELETE fit the object.
bool fits(const json& preconditions, const json& object);

}  // namespace konductor::kondctl::test
