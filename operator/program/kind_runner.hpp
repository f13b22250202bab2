#pragma once

#include "core/drivers/observed_watches.hpp"
#include "core/drivers/watch_health.hpp"
#include "kube/client/pacer.hpp"
#include "kube/http/kube_client.hpp"
#include "kube/http/watch_driver.hpp"
#include "kube/os/clock.hpp"
#include "operator/engine/kind_machine.hpp"
#include "operator/history/kind_history.hpp"
#include "operator/program/crd_check.hpp"
#include "operator/program/history_runner.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <functional>
#include <map>
#include <optional>
#include <string>

namespace konductor::engine {

/// Does the I/O of a KindMachine: passes it watch events, sends its requests, runs its timer. The client and the
/// executor must outlive this object, which must live until the event loop has ended.
class KindRunner {
 public:
  /// Calls `may_lead` before each round. While that returns false, the machine sends no requests. All runners share the
  /// pacer (rate limiter) and the HistoryRunner, which must outlive them. Without `history_ns`, the history is only
  /// logged.
  KindRunner(boost::asio::any_io_executor executor, kube::KubeClient& client, kube::Pacer& pacer,
             core::KindDeclaration kind, const KindSettings& settings, std::function<bool()> may_lead,
             HistoryRunner& history_runner, const std::optional<std::string>& history_ns);

  /// Waits until the API server serves the kind's CRDs with all required fields. Then runs the watches until stop().
  boost::asio::awaitable<void> run();
  void on_pod(const kube::ViewEvent& event);
  void on_namespace(const kube::ViewEvent& event);
  void on_crd(const kube::ViewEvent& event);
  /// Call this when the result of may_lead() may have changed.
  void on_leadership_change() { schedule(); }
  void on_tick();  // call this every second
  void stop();

  [[nodiscard]] const KindMachine& machine() const { return machine_; }
  /// Returns why the kind is not served, why its views may be stale, or which permission is missing, if one applies.
  [[nodiscard]] std::optional<std::string> find_problem() const;

 private:
  using Sink = void (KindMachine::*)(const kube::ViewEvent&, kube::Now);
  struct Watched {
    core::WatchHealth health;
    kube::WatchDriver watch;
    bool is_listing = false;

    [[nodiscard]] bool is_current() const { return !is_listing && !health.why(); }
  };

  kube::WatchDriver::Consumer feed(Sink sink, Watched& watched);
  boost::asio::awaitable<void> send(Outgoing outgoing);
  boost::asio::awaitable<void> read_crds();
  void schedule();
  void run_round();
  void advance_history();
  void publish_history(const std::string& lines);
  void set_timer();
  core::ObservedWatches::Consumer observe();
  void watch_dependencies();

  boost::asio::any_io_executor executor_;
  kube::KubeClient& client_;
  kube::Pacer& pacer_;
  KindMachine machine_;
  KindHistory history_;
  HistoryRunner& history_runner_;
  std::function<bool()> may_lead_;
  CrdCheck crds_;
  Watched primitives_;
  Watched claims_;
  kube::BootTimer timer_;
  core::ObservedWatches observed_;  // watches of the other objects that decisions depend on
  std::map<core::WatchTarget, core::WatchHealth> observed_health_;
  bool leading_ = false;
  bool scheduled_ = false;
  bool stopped_ = false;
};

}  // namespace konductor::engine
