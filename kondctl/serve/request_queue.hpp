#pragma once

#include "kondctl/client/session.hpp"
#include "kondctl/protocol/machine/driver_interface.hpp"
#include "kondctl/protocol/machine/fair_queue.hpp"
#include "kube/os/clock.hpp"

#include <functional>
#include <map>
#include <memory>
#include <vector>

namespace konductor::kondctl {

/// Returns whether the request has failed, but a retry may succeed.
[[nodiscard]] bool is_transient_failure(const Result<kube::Response>& response);

/// Returns the call's flow: its verb and its primitives. `ns` is the call's --namespace.
[[nodiscard]] FlowKey flow_key_of(const ActionOptions& options, const std::string& ns);

/// Sends the API requests of `kondctl serve`, which runs many commands of an SDK ("calls") at once. Only a few requests
/// are in flight. The others wait in one queue for each verb and primitive (a "flow"), and the flows take turns. New
/// calls wait here too before they create a claim, so that a backlog does not delay the calls that have begun.
class RequestQueue {
 public:
  struct Entry {
    MachineStep::SendRequest sending;
    std::weak_ptr<const void> sender;                                   // the call; if it is gone, nothing is sent
    std::function<void(const Result<kube::Response>& response)> reply;  // never called inside of send()
    Duration reuse_for{0};                                              // how long a success is cached; 0: never
  };

  /// Starts the login. `drained` is called whenever is_empty() becomes true.
  RequestQueue(Session& session, std::function<void()> drained);

  void send(const FlowKey& flow, Entry entry);
  /// Retries the deletion of a claim until the API server accepts or rejects it, even after its call has ended.
  void delete_until_done(kube::Request deletion);
  /// Queues a new call, and calls `begin` when the call may start.
  void admit(const FlowKey& flow, std::function<void()> begin);
  [[nodiscard]] bool is_empty() const {
    return in_flight_ == 0 && !queue_.has_requests() && deletions_to_retry_.empty();
  }
  [[nodiscard]] bool is_logged_in() const { return is_logged_in_; }

 private:
  struct CachedResponse {
    kube::Response response;
    MonoTime until;
  };

  void advance();  // sends queued requests and begins queued calls, as far as the limit allows
  bool reply_from_cache(const Entry& entry);
  void cache_response(const Entry& entry, const kube::Response& response);
  void deliver(const Entry& entry, Result<kube::Response> response);
  void watch_for_stall();
  void retry_later(kube::Request deletion);
  boost::asio::awaitable<void> send_renewal(Entry entry);
  boost::asio::awaitable<void> send_queued(Entry entry);

  Session& session_;
  std::function<void()> drained_;
  std::unique_ptr<kube::KubeClient> renewals_;  // separate connections, so that renewals never queue
  FairQueue queue_;
  std::vector<kube::Request> deletions_to_retry_;
  kube::BootTimer retry_timer_;                                              // runs while deletions wait for a retry
  std::shared_ptr<const void> permanent_sender_ = std::make_shared<bool>();  // for deletions that outlive their call
  std::map<kube::Request, CachedResponse> cache_;
  kube::BootTimer stall_timer_;  // lets all queued calls begin if the API server stops responding
  MonoTime last_response_at_;    // or when no request was in flight, if that is later
  std::size_t in_flight_ = 0;
  bool is_logged_in_ = false;
  bool is_advancing_ = false;  // advance() is running, and must not be entered again
};

}  // namespace konductor::kondctl
