#pragma once

#include "kondctl/holding/parent_call.hpp"
#include "kondctl/serve/request_queue.hpp"
#include "kondctl/serve/watch_hub.hpp"
#include "kondctl/why/deadlock_search.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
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
  std::function<void(CallId id)> ended;  // makes the server drop the call
};

/// One command that the parent process, an SDK, has sent to `kondctl serve`: from its wait in the RequestQueue to the
/// JSON line that reports its end. Hold a shared_ptr while you call a method: the server drops its own at that end.
class ServedCall : public Call::Host {
 public:
  ServedCall(Services& services, BeginCall line, Invocation invocation);

  /// Queues the call until it may start, but not beyond --timeout.
  void queue();
  /// Ends the wait, or releases the claims. `reason` goes into the `ended` line. Later calls do nothing.
  void finish(WorkEnded work, const std::string& reason);
  [[nodiscard]] bool is_held() const { return claim_call_ != nullptr && claim_call_->was_granted(); }

 private:
  void send(MachineStep::SendRequest sending) override;
  void watch(MachineStep::StartWatch watching) override;
  void on_end(ExitCode code, const std::string& warning) override;

  void start_call();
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
  std::unique_ptr<Call> call_;                       // null while the call is queued
  ParentCall* claim_call_ = nullptr;                 // points to call_ if that gets claims
  bool has_process_label_ = false;                   // the claims have a label by which one watch selects them all
  std::map<std::size_t, SharedWatch::Key> watches_;  // by the index of the claim
  // By request path. They are retried after the call has ended, because a leftover claim would block others.
  std::map<std::string, kube::Request> unconfirmed_deletions_;
  std::optional<std::string> finish_reason_;  // set by finish()
  bool has_ended_ = false;
};

/// Returns the call for a command that joins or waits, and holds no claim.
Result<std::unique_ptr<Call>> make_wait_call(Session& session, std::span<const core::KindDeclaration> kinds,
                                             MonoTime started);

}  // namespace konductor::kondctl
