#pragma once

#include "kube/client/view_event.hpp"
#include "kube/client/watch_machine.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>

#include <cstddef>
#include <functional>
#include <random>

namespace konductor::kube {

/// Drives a kube::WatchMachine: sends its requests and waits for its deadlines. The client must outlive it.
class WatchDriver {
 public:
  using Consumer = std::function<void(const ViewEvent&)>;

  WatchDriver(boost::asio::any_io_executor executor, KubeClient& client, WatchSettings settings, Consumer consumer);

  /// Lists and watches until stop(), or until a request finds the client closed. Call this once. The driver must live
  /// until it returns.
  boost::asio::awaitable<void> run();
  /// Ends the current stream, and lists again after `delay`.
  void relist(Duration delay = {});
  /// Ends the watch. The consumer gets no event after this call.
  void stop();

 private:
  WatchMachine::Action resume(const WatchMachine::Event& event);
  boost::asio::awaitable<WatchMachine::Action> list(const Request& request);
  boost::asio::awaitable<WatchMachine::Action> watch(const WatchMachine::OpenWatch& open);
  boost::asio::awaitable<WatchMachine::Action> wait(Duration duration);

  boost::asio::any_io_executor executor_;
  KubeClient& client_;
  WatchMachine machine_;
  Consumer consumer_;
  BootTimer timer_;
  StreamStop stream_;
  boost::asio::cancellation_signal cancel_list_;
  std::mt19937_64 random_;
  std::size_t listed_bytes_ = 0;  // of the pages of the list in progress
  MonoTime paused_until_{};       // end of the delay of relist()
  bool stopped_ = false;
  bool interrupted_by_relist_ = false;  // relist(), not a shutdown, cancelled the stream or the wait
};

}  // namespace konductor::kube
