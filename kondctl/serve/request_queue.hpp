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

/// Returns whether another attempt may get another answer.
[[nodiscard]] bool is_undecided(const Result<kube::Response>& answer);

[[nodiscard]] FlowKey turn_of(const ActionOptions& options, const std::string& ns);

/// Sends the requests of all calls, a few at a time, in the order of a FairQueue. So a thousand calls wait here without
/// a claim, and those that have begun are served at once.
class RequestQueue {
 public:
  struct Entry {
    MachineStep::SendRequest sending;
    std::weak_ptr<const void> sender;                                 // once it is gone, the request is not sent
    std::function<void(const Result<kube::Response>& answer)> reply;  // never called inside of send()
    Duration reuse_for{0};                                            // a success answers the same request for so long
  };

  /// Logs in. `drained` is called whenever is_empty() becomes true.
  RequestQueue(Session& session, std::function<void()> drained);

  void send(const FlowKey& turn, Entry entry);
  /// Sends a request to delete a claim until the API server has decided on it, also long after its call has ended.
  void insist(kube::Request deletion);
  /// Calls `begin` when it is the turn of a new call.
  void admit(const FlowKey& turn, std::function<void()> begin);
  [[nodiscard]] bool is_empty() const { return in_flight_ == 0 && !turns_.has_requests() && to_repeat_.empty(); }
  [[nodiscard]] bool is_logged_in() const { return is_logged_in_; }

 private:
  struct Kept {
    kube::Response response;
    MonoTime until;
  };

  void advance();
  bool reuse(const Entry& entry);
  void remember(const Entry& entry, const kube::Response& response);
  void answer(const Entry& entry, Result<kube::Response> response);
  void watch_for_stall();
  void repeat_later(kube::Request deletion);
  boost::asio::awaitable<void> send_renewal(Entry entry);
  boost::asio::awaitable<void> send_in_turn(Entry entry);

  Session& session_;
  std::function<void()> drained_;
  std::unique_ptr<kube::KubeClient> renewals_;  // has connections of its own
  FairQueue turns_;
  std::vector<kube::Request> to_repeat_;  // of insist()
  kube::BootTimer repeat_timer_;          // runs while there is one
  std::shared_ptr<const void> lasting_sender_ = std::make_shared<bool>();
  std::map<kube::Request, Kept> kept_;
  kube::BootTimer stall_timer_;
  MonoTime answered_at_;  // the last answer of the API server, or when the queue was last empty
  std::size_t in_flight_ = 0;
  bool is_logged_in_ = false;
  bool is_advancing_ = false;
};

}  // namespace konductor::kondctl
