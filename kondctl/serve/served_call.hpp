#pragma once

#include "kondctl/holding/parent_call.hpp"
#include "kondctl/serve/request_queue.hpp"
#include "kondctl/serve/watch_hub.hpp"
#include "kondctl/why/deadlock_search.hpp"

#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>

namespace konductor::kondctl {

/// The parts of the server that its calls share.
struct Services {
  Session& session;
  std::span<const core::KindDeclaration> kinds;
  RequestQueue& requests;
  WatchHub& watches;
  DeadlockSearch& deadlocks;
  Parent& parent;
  std::function<void(CallId id)> ended;  // the server lets go of the call
};

/// One command line of the parent, from its wait in the RequestQueue to the line `ended`. A shared_ptr must own it, and
/// each caller must hold one.
class ServedCall : public Call::Host {
 public:
  ServedCall(Services& services, BeginCall line, Invocation invocation);

  /// Waits for its turn, but not beyond --timeout.
  void queue();
  /// Ends the wait, or releases what is held. `how` says why, for the message. Only the first time counts.
  void finish(WorkEnded work, const std::string& how);
  [[nodiscard]] bool is_held() const { return holder_ != nullptr && holder_->was_granted(); }

 private:
  void send(MachineStep::SendRequest sending) override;
  void watch(MachineStep::StartWatch watching) override;
  void on_end(ExitCode code, const std::string& warning) override;

  void on_turn();
  void on_timeout();
  Result<std::unique_ptr<Call>> make_claim_call(MonoTime started);
  /// Returns a callback that does nothing once the call has ended.
  auto while_open(auto callback) {
    return [this, weak = weak_from_this(), callback = std::move(callback)](const auto&... arguments) {
      if (const auto alive = weak.lock(); alive && !has_ended_) callback(arguments...);
    };
  }

  Services& services_;
  BeginCall line_;
  const Invocation invocation_;
  const ActionOptions& options_ = *invocation_.if_action();
  Console console_;
  std::unique_ptr<Session> session_;
  kube::BootTimer queue_timer_;
  std::unique_ptr<Call> call_;                       // set at its turn
  ParentCall* holder_ = nullptr;                     // call_, if that gets claims
  bool has_label_ = false;                           // its claims have the label of this process
  std::map<std::size_t, SharedWatch::Key> watches_;  // by lane
  // By target. A claim that is left behind would be granted to nobody, so the server repeats these after the call.
  std::map<std::string, kube::Request> undecided_deletions_;
  std::string how_finished_;  // empty: finish() was not called
  bool has_ended_ = false;
};

/// For the commands that join or wait.
Result<std::unique_ptr<Call>> make_wait_call(Session& session, std::span<const core::KindDeclaration> kinds,
                                             MonoTime started);

}  // namespace konductor::kondctl
