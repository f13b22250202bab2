#pragma once

#include "core/drivers/controller_options.hpp"
#include "core/model/plugin_origin.hpp"
#include "kube/client/pacer.hpp"
#include "kube/client/restore_detection.hpp"
#include "kube/config/kubeconfig.hpp"
#include "kube/http/elector_driver.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/http/probe_server.hpp"
#include "kube/os/environment.hpp"
#include "kube/values/error.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/io_context.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace konductor::core {

/// Makes SIGTERM and SIGINT end the process at once, with exit code 0. Call this before ControllerProcess::run(), while
/// there is nothing to release. Without a handler, PID 1 of a container would ignore these signals.
void exit_at_termination();

/// Base class of the operator, `konductor jobs` and `konductor pods`, like controller-runtime's Manager. It owns the
/// event loop, the API clients, the leader election, the probes and the shutdown. A subclass adds the watches and the
/// work. The subclass's members may refer to client(), pacer() and executor(), which outlive them.
class ControllerProcess {
 public:
  struct Settings {
    std::string lock;             // name of the coordination.k8s.io Lease that elects the leading process
    std::size_t connections = 0;  // limit of requests in flight; raised to the client's default if it is lower
    PluginOrigins plugins;        // the loaded plugins, which the leader publishes on its Lease
  };

  virtual ~ControllerProcess() = default;
  ControllerProcess(const ControllerProcess&) = delete;
  ControllerProcess& operator=(const ControllerProcess&) = delete;

  /// Runs until SIGTERM or SIGINT, or until a person acknowledges a restore of etcd (see kube::Restore). Returns an
  /// error if the process cannot start. Call this once.
  Result<void> run(const kube::Environment& environment);

 protected:
  /// `options` must outlive this object.
  ControllerProcess(const ControllerOptions& options, Settings settings);

  /// Starts the watches and the work. Called before the event loop runs, and so before the other virtual functions.
  virtual void start() = 0;
  /// Ends everything that start() has started. may_lead() already returns false.
  virtual void stop() = 0;
  /// Completes the writes that may follow stop(). It runs after the lock was released, so that it delays no takeover.
  virtual boost::asio::awaitable<void> finish_writes();
  /// Called when the result of may_lead() may have changed.
  virtual void on_leadership_change() = 0;
  /// Returns the body of /readyz if the process is not ready.
  [[nodiscard]] virtual std::optional<std::string> find_readiness_problem() const = 0;
  /// Returns the body of /metrics, in Prometheus' text exposition format 0.0.4.
  [[nodiscard]] virtual std::string metrics() const = 0;

  [[nodiscard]] boost::asio::any_io_executor executor() { return context_.get_executor(); }
  /// Call this in start() or later.
  [[nodiscard]] kube::KubeClient& client() const { return *client_; }
  /// Returns the namespace of the Lease, or nothing without --leader-elect. Call this in start() or later.
  [[nodiscard]] const std::optional<std::string>& own_namespace() const { return lock_namespace_; }
  /// Limits the requests of the whole process, except those of the election and of the history.
  [[nodiscard]] kube::Pacer& pacer() { return pacer_; }
  /// Returns whether this process may write objects now. Without --leader-elect only the shutdown and a possible
  /// restore of etcd forbid that.
  [[nodiscard]] bool may_lead() const;
  /// Returns a message for each current problem: a restore of etcd, a slow exec plugin, or a failed election request.
  [[nodiscard]] std::vector<std::string> connection_problems() const;
  /// Returns how many 429 responses the whole process has received.
  [[nodiscard]] std::uint64_t throttled() const { return client_->throttled() + election_client_->throttled(); }
  /// Shuts down, and lets run() return this error.
  void refuse_start(Error error);

 private:
  Result<void> serve_probes();
  void start_election(const kube::ClusterAccess& access);
  boost::asio::awaitable<void> detect_restore();
  void on_restore(kube::Restore restore);
  [[nodiscard]] std::string restore_problem() const;
  [[nodiscard]] kube::ProbeResponse probe_response(std::string_view path) const;
  void shut_down();
  boost::asio::awaitable<void> finish();

  const ControllerOptions& options_;
  const Settings settings_;
  boost::asio::io_context context_{1};  // 1: one thread runs it; the members below refer to it
  kube::Pacer pacer_;
  std::unique_ptr<kube::KubeClient> client_;
  std::unique_ptr<kube::KubeClient> election_client_;  // also for detect_restore()
  std::unique_ptr<kube::ElectorDriver> elector_;       // null: this process leads without an election
  std::unique_ptr<kube::ProbeServer> probes_;
  std::optional<std::string> lock_namespace_;
  kube::Restore restore_ = kube::Restore::none;
  Result<void> outcome_;
  bool stopping_ = false;
};

}  // namespace konductor::core
