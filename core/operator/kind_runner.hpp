#pragma once

#include "client/pacer.hpp"
#include "engine/kind_machine.hpp"
#include "http/kube_client.hpp"
#include "http/observed_watches.hpp"
#include "http/watch_driver.hpp"
#include "operator/crd_check.hpp"
#include "operator/watch_trouble.hpp"
#include "os/clock.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>

#include <functional>
#include <map>
#include <memory>
#include <string>

namespace konductor::app {

/// Drives a KindMachine: feeds it events of its watches and of the Pods, sends its requests, and wakes it in time. It
/// decides nothing. The client and the executor must outlive it. Keep it until the event loop has ended.
class KindRunner {
 public:
  /// Calls `may_lead` before each round. While that returns false, the machine sends no requests. All runners share the
  /// pacer, which must outlive them.
  KindRunner(boost::asio::any_io_executor executor, io::KubeClient& client, runtime::Pacer& pacer,
             runtime::KindDeclaration kind, const runtime::KindSettings& settings, std::function<bool()> may_lead);

  /// Waits until the API server serves the kind's CRDs with all fields that are needed. Then runs the watches until
  /// stop().
  boost::asio::awaitable<void> run();
  void on_pod(const runtime::ViewEvent& event);
  void on_namespace(const runtime::ViewEvent& event);
  /// Call this when may_lead() may have changed its answer.
  void nudge() { schedule(); }
  void stop();

  [[nodiscard]] const runtime::KindMachine& machine() const { return machine_; }
  /// Returns why the kind is not served, why its views may be out of date, or which right to write is missing. Empty if
  /// all is well.
  [[nodiscard]] std::string problem() const;

 private:
  using Sink = void (runtime::KindMachine::*)(const runtime::ViewEvent&, runtime::Now);
  struct Watched {
    WatchTrouble trouble;
    io::WatchDriver watch;
  };

  io::WatchDriver::Consumer feed(Sink sink, WatchTrouble& trouble);
  boost::asio::awaitable<void> send(runtime::Outgoing outgoing);
  void schedule();
  void pump();
  void set_timer();
  io::ObservedWatches::Consumer observe();
  void follow_needs();

  boost::asio::any_io_executor executor_;
  io::KubeClient& client_;
  runtime::Pacer& pacer_;
  runtime::KindMachine machine_;
  std::function<bool()> may_lead_;
  CrdCheck crds_;
  Watched primitives_;
  Watched claims_;
  io::BootTimer timer_;
  io::ObservedWatches observed_;
  std::map<runtime::WatchTarget, WatchTrouble> observed_trouble_;
  bool leading_ = false;
  bool scheduled_ = false;
  bool stopped_ = false;
};

}  // namespace konductor::app
