#pragma once

#include "jobs/manifests/confinement.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <optional>
#include <string>

namespace konductor::jobs {

/// Checks that the pod_policy() confines the permission to patch Pods. The client and the executor must outlive this
/// object. Keep it until the event loop has ended.
class ConfinementCheck {
 public:
  ConfinementCheck(const boost::asio::any_io_executor& executor, kube::KubeClient& client);

  /// Retries until the result is known or stop() is called. Allows a few seconds for a policy that is being applied.
  boost::asio::awaitable<Confinement> at_start();
  /// Checks again until stop(), and logs each change.
  boost::asio::awaitable<void> repeat();
  void stop();

  /// Returns why the permission is not known to be confined.
  [[nodiscard]] const std::optional<std::string>& problem() const { return problem_; }

 private:
  boost::asio::awaitable<Confinement> check();
  boost::asio::awaitable<void> pause(kube::Duration time);

  kube::KubeClient& client_;
  kube::BootTimer timer_;
  ConfinementResponses responses_;
  std::optional<std::string> problem_ = "the admission policy is not checked yet";
  bool stopped_ = false;
};

}  // namespace konductor::jobs
