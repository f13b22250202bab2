#pragma once

#include "jobs/manifests/confinement.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <string>

namespace konductor::jobs {

/// Asks the API server whether the admission policy confines `konductor pods`. The client and the executor must
/// outlive it. Keep it until the event loop has ended.
class ConfinementCheck {
 public:
  ConfinementCheck(const boost::asio::any_io_executor& executor, kube::KubeClient& client);

  /// Waits while the API server gives no answer, and a few seconds for a policy that is just being applied. The state
  /// is unknown only after stop().
  boost::asio::awaitable<Confinement> at_start();
  /// Checks again until stop(), and logs each change.
  boost::asio::awaitable<void> repeat();
  void stop();

  /// Returns why the right is not known to be confined. Empty if it is.
  [[nodiscard]] const std::string& problem() const { return problem_; }

 private:
  boost::asio::awaitable<Confinement> ask();
  boost::asio::awaitable<void> pause(kube::Duration time);

  kube::KubeClient& client_;
  kube::BootTimer timer_;
  ConfinementAnswers answers_;
  std::string problem_ = "the admission policy is not checked yet";
  bool stopped_ = false;
};

}  // namespace konductor::jobs
