#pragma once

#include "core/drivers/watch_health.hpp"
#include "jobs/controller/workload_machine.hpp"
#include "jobs/program/jobs_app.hpp"
#include "kube/client/pacer.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/http/watch_driver.hpp"
#include "kube/os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace konductor::jobs {

/// The driver of a WorkloadMachine. The client, the pacer, the configuration and the executor must outlive it. Keep it
/// until the event loop has ended.
class WorkloadRunner {
 public:
  /// Calls `may_lead` before each round. While that returns false, the machine sends no requests.
  WorkloadRunner(boost::asio::any_io_executor executor, kube::KubeClient& client, kube::Pacer& pacer,
                 const Configuration& configuration, std::function<bool()> may_lead);

  void start();
  void on_leadership_change() { schedule(); }
  void stop();

  [[nodiscard]] const WorkloadMachine& machine() const { return machine_; }
  /// If a view may be out of date, returns why.
  [[nodiscard]] std::optional<std::string> find_problem() const;

 private:
  struct Watch {
    core::WatchHealth errors;
    bool is_optional = false;            // find_problem() ignores its failures
    const WorkloadType* type = nullptr;  // null: it watches no workloads
    std::unique_ptr<kube::WatchDriver> driver;
  };
  using Feed = std::function<void(const kube::ViewEvent&)>;

  void add_watch(kube::WatchSettings settings, Feed feed);
  void watch_namespaces();
  boost::asio::awaitable<void> send(Outgoing outgoing);
  void schedule();  // posts one call of pump()
  void pump();      // one round: lets the machine work, sends its requests, and sets the timer

  boost::asio::any_io_executor executor_;
  kube::KubeClient& client_;
  kube::Pacer& pacer_;
  WorkloadMachine machine_;
  std::function<bool()> may_lead_;
  std::vector<std::unique_ptr<Watch>> watches_;
  kube::BootTimer timer_;
  bool scheduled_ = false;
  bool stopped_ = false;
};

}  // namespace konductor::jobs
