#pragma once

#include "kondctl/client/read_queue.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <cstddef>
#include <optional>

namespace konductor::kondctl {

/// Drives a ReadQueue: sends a command's planned reads together, whenever the event loop runs. The command still
/// handles one response after the other, so its retries and messages do not depend on which response arrives first.
/// The event loop must not run after this object or the client was destroyed.
class ReadAhead {
 public:
  /// `connections` is the client's limit. One connection stays free for the requests that were not planned.
  ReadAhead(const boost::asio::any_io_executor& executor, kube::KubeClient& client, std::size_t connections);

  void plan(PlannedRead read);
  /// Waits for the result of a planned read. Returns nothing if the caller must send the request itself.
  boost::asio::awaitable<std::optional<Result<kube::Response>>> take(const kube::Request& request);

 private:
  void send_more();
  boost::asio::awaitable<void> send(ReadQueue::Send read);

  kube::KubeClient& client_;
  ReadQueue queue_;
  kube::BootTimer wake_up_;  // never expires; each response cancels the waits on it
};

}  // namespace konductor::kondctl
