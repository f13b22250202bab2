#pragma once

#include "core/model/kind.hpp"
#include "jobs/manifests/installation.hpp"
#include "kube/client/pacer.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/os/clock.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace konductor::engine {

/// Reports in the log and in Events which plugins lack their RBAC rules or admission policies: soon after the start,
/// and then every five minutes. A standby reports too, because in a rollout only the new replica has a new plugin.
/// Client, pacer and executor must outlive this object, which must live until the event loop has ended.
class InstallationCheck {
 public:
  InstallationCheck(const boost::asio::any_io_executor& executor, kube::KubeClient& client, kube::Pacer& pacer,
                    std::span<const core::KindDeclaration> kinds);

  boost::asio::awaitable<void> run();
  void stop();

 private:
  boost::asio::awaitable<Result<jobs::Installation>> read();
  boost::asio::awaitable<void> report(const jobs::Installation& installation);
  boost::asio::awaitable<Result<nlohmann::json>> send(const kube::Request& request, const char* operation);

  kube::KubeClient& client_;
  kube::Pacer& pacer_;
  const std::vector<std::vector<core::KindDeclaration>> plugins_;  // the kinds of each plugin
  kube::BootTimer timer_;
  std::uint64_t events_ = 0;
  bool stopped_ = false;
};

}  // namespace konductor::engine
