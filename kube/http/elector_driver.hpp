#pragma once

#include "kube/client/elector.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/cancellation_signal.hpp>

#include <functional>
#include <optional>
#include <string>

namespace konductor::kube {

/// Drives a kube::Elector: sends its requests and waits for its deadlines. The client must outlive it.
class ElectorDriver {
 public:
  /// Called when Elector::leading(), Elector::restore() or Elector::problem() changes.
  using OnChange = std::function<void(bool leading, const std::optional<std::string>& problem)>;

  ElectorDriver(boost::asio::any_io_executor executor, KubeClient& client, ElectorSettings settings,
                OnChange on_change);

  /// Runs until stop() has given up the leadership, or until a request finds the client closed. Call this once. The
  /// driver must live until it returns.
  boost::asio::awaitable<void> run();
  /// Cancels the request in flight, calls `on_change`, and then releases the Lease, which can take a request or two.
  void stop();

  /// Returns whether this process leads and its renew deadline has not passed. Call it before you act as the leader.
  [[nodiscard]] bool leading() const;
  /// For the log and /readyz, which show who leads and why the last request failed.
  [[nodiscard]] const Elector& elector() const { return elector_; }

 private:
  Elector::Action resume(const Elector::Event& event);
  boost::asio::awaitable<Elector::Action> send(const Elector::Send& what);
  boost::asio::awaitable<Elector::Action> wait(MonoTime until);
  bool take_shutdown();

  boost::asio::any_io_executor executor_;
  KubeClient& client_;
  Elector elector_;
  OnChange on_change_;
  BootTimer timer_;
  boost::asio::cancellation_signal cancel_;
  bool was_leading_ = false;
  std::optional<std::string> last_problem_;
  Restore last_restore_ = Restore::none;
  bool stop_requested_ = false;
  bool shutting_down_ = false;  // the elector has received Shutdown
};

}  // namespace konductor::kube
