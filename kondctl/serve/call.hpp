#pragma once

#include "kondctl/acquire/serve_lines.hpp"
#include "kondctl/client/session.hpp"
#include "kondctl/os/parent_link.hpp"
#include "kondctl/serve/parent_guard.hpp"
#include "kondctl/serve/request_queue.hpp"
#include "kondctl/serve/watch_hub.hpp"

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <sstream>
#include <string>

namespace konductor::kondctl {

/// The parts of the server that its calls use.
struct Services {
  Session& session;
  std::span<const core::KindDeclaration> kinds;
  RequestQueue& requests;
  WatchHub& watches;
  ParentGuard& guard;
  const ParentLink& parent;
  std::function<void(CallId id, nlohmann::json members)> say;
  std::function<void(CallId id)> ended;  // the server lets go of the call
};

/// One command line of the parent, from its turn in the RequestQueue to the line `ended`. Drives a machine as a
/// Dialogue does, beside all other calls. It must be owned by a shared_ptr, and who calls it must hold one.
class Call : public std::enable_shared_from_this<Call> {
 public:
  Call(Services& services, CallId id, Invocation invocation);
  virtual ~Call() = default;
  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  /// Waits for its turn, but not beyond --timeout.
  void queue();
  /// Ends the wait, or releases what is held. `how` says why, for the message. Only the first time counts.
  void finish(WorkEnded end, const std::string& how);
  [[nodiscard]] virtual bool is_held() const { return false; }

 protected:
  virtual void on_turn() = 0;
  /// Tells the machine of an event, and fills `step`.
  virtual void resume(const DialogueEvent& event, DialogueStep& step) = 0;
  virtual void on_finish(WorkEnded end) = 0;
  /// Returns for how long an answer to this request is as good as a new one.
  [[nodiscard]] virtual Duration reuse_for(Ask /*ask*/) const { return Duration{0}; }
  /// Returns whether all that the machine watches has the label of this process.
  [[nodiscard]] virtual bool watches_by_label() const { return false; }

  /// Calls resume(), and carries out its step.
  void tell(const DialogueEvent& event);
  /// The call lives until `work` has ended.
  void spawn(boost::asio::awaitable<void> work);
  void say(nlohmann::json members);
  /// A claim that is left behind would be granted to nobody. So the server goes on to delete it after the call.
  void leave_to_server(kube::Request deletion);
  /// The call ends when the present step is carried out, or at once if there is none.
  void end(ExitCode code, const std::string& warning = {});

  [[nodiscard]] bool has_ended() const { return code_.has_value(); }
  [[nodiscard]] CallId id() const { return id_; }
  [[nodiscard]] Services& services() const { return services_; }
  [[nodiscard]] Session& session() const { return *session_; }
  /// Returns when the patience of a machine begins that starts now. The time in the queue counts only for --timeout.
  [[nodiscard]] MonoTime patient_from() const;

 private:
  /// Makes an event of each line that the call's Console prints.
  class Notes : public std::stringbuf {
   public:
    explicit Notes(Call& call) : call_(call) {}

   private:
    int sync() override;
    Call& call_;
  };

  void send(DialogueStep::Sending sending);
  void watch(const DialogueStep::Watching& watching);
  void wake_at(std::optional<MonoTime> time);
  void on_time();
  void say_last();

  Services& services_;
  CallId id_;
  Invocation invocation_;
  Notes notes_{*this};
  std::ostream stream_{&notes_};
  Console console_;
  std::unique_ptr<Session> session_;
  kube::BootTimer timer_;
  std::map<std::size_t, SharedWatch::Key> watches_;           // by lane
  std::map<std::string, kube::Request> undecided_deletions_;  // by target
  bool has_begun_ = false;
  bool is_in_step_ = false;
  std::string how_finished_;  // empty: finish() was not called
  std::optional<ExitCode> code_;
  std::string warning_;
};

/// For `hold`, and for units that are used up.
std::shared_ptr<Call> make_claim_call(Services& services, const BeginCall& call, Invocation invocation);
/// For the commands that join or wait.
std::shared_ptr<Call> make_wait_call(Services& services, CallId id, Invocation invocation);

}  // namespace konductor::kondctl
